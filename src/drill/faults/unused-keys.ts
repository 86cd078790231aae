/** Keys for planted messages. A service may parse its keys, so a new one should look like those that the topic has. */

const ALPHABETS = ['9876543210', 'fedcba', 'zyxwvutsrqponmlkjihg', 'FEDCBA', 'ZYXWVUTSRQPONMLKJIHG'];
/**
 * The key to use if the topic has none to imitate. Digits parse as a string, a number and JSON; eight bytes also as a
 * long.
 */
const WITHOUT_MODEL = '90000000';

/** Yields an endless series of keys that are not in `used`. All keys are bytes as Latin-1 strings. */
export function* unusedKeys(used: readonly string[]): Generator<string, never> {
  const taken = new Set(used);
  const model = used[0] ?? WITHOUT_MODEL;
  const isText = !/[^ -~\x80-\xff]/.test(model);
  // A text key changes in its last letter or digit, so that JSON stays valid. A binary key changes in its last byte.
  const at = isText ? model.search(/[a-z\d][^a-z\d]*$/i) : model.length - 1;
  const [head, tail] = at === -1 ? [model, ''] : [model.slice(0, at), model.slice(at + 1)];
  const alphabet = isText ? ALPHABETS.find((each) => each.includes(model.charAt(at))) : ALPHABETS.join('');
  for (const character of alphabet ?? '') {
    if (!taken.has(head + character + tail)) yield head + character + tail;
  }
  for (let number = 10; ; number += 1) {
    if (!taken.has(`${head}${number}${tail}`)) yield `${head}${number}${tail}`;
  }
}
