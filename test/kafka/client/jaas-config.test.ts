/**
 * The reader of JAAS, beside that of Java on generated texts.
 * @long It starts a JVM.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../../bench/peers/availability.ts';
import { attempt } from '../../../src/base/errors/attempt.ts';
import { optionsOf, readJaas, writeJaas } from '../../../src/kafka/client/jaas-config.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('JAAS');

const SECTIONS = ['KafkaServer', 'internal.KafkaServer', 'Client'];
const OLD_SECTION = 'KafkaServer {\n a.B required user_old="o";\n};\n';

const read = (text: string) =>
  readJaas(text, (line, problem) => {
    throw new Error(`${line}: ${problem}`);
  });

const blank = fc.constantFrom(
  ...[' ', '\n', '\r\n', '\r', '\t', ' // user_old="o" */\n', ' / user_old="o"\n', '/* user_old="o" // " */'],
  ...[`\n/*\n${OLD_SECTION}# */\n`, ' /**/ ', ' /*/ " ' + "' */ "],
);
const pieces = ['a', 'é', '密', ' ', ';', '}', '{', '=', '#', "'", '//', '/*', '*/', 'user_x=', ','];
const escapes = ['\\"', '\\\\', '\\n', '\\101', '\\7', '\\477', '\\q', '\\\n'];
const value = fc.oneof(
  fc.array(fc.constantFrom(...pieces, ...escapes), { minLength: 1, maxLength: 5 }).map((all) => `"${all.join('')}"`),
  fc.constantFrom('true', 'a-1.b', '$x_*', 'jürgen'),
);
const name = fc.constantFrom('user_ann', 'user_b.c-1', '"user_d@e"', 'user_jö', 'username', 'debug');
const loginModule = fc
  .tuple(
    fc.constantFrom('required', 'OPTIONAL', '"sufficient"'),
    fc.uniqueArray(fc.tuple(name, value), { maxLength: 3, selector: ([key]) => key }),
  )
  .map(([flag, options]) => ['a.PlainLoginModule', flag, ...options.flatMap(([key, text]) => [key, '=', text]), ';']);
const section = fc.tuple(fc.constantFrom(...SECTIONS), fc.array(loginModule, { minLength: 1, maxLength: 2 }));
const rightText = fc
  .tuple(
    fc.uniqueArray(section, { minLength: 1, selector: ([key]) => key }),
    fc.iterator(blank, { minLength: Infinity }),
  )
  .map(([sections, blanks]) =>
    sections
      .flatMap(([key, modules]) => [key, '{', ...modules.flat(), '}', ';'])
      .map((token) => `${String(blanks.next().value)}${token}`)
      .join(''),
  );
/** One character is removed, or a piece is inserted. */
const changedText = fc
  .tuple(rightText, fc.nat(), fc.constantFrom('', '', '"', '\n', '/', '\\', '*', ...pieces))
  .map(([text, number, piece]) => {
    const at = number % text.length;
    return text.slice(0, at) + piece + text.slice(piece === '' ? at + 1 : at);
  });

function optionsHere(text: string): string[] {
  const modules = read(text);
  const lines = SECTIONS.flatMap((wanted) =>
    modules
      .filter((each) => each.section === wanted)
      .flatMap(({ options }, at) => Array.from(options, ([key, given]) => `${wanted} ${at} ${key}=${given}`)),
  );
  return lines.sort();
}

/** Null for a text that Java refuses. */
function optionsInJava(texts: readonly string[]): Promise<(string[] | null)[]> {
  return withDataDir(async (folder) => {
    for (const [number, text] of texts.entries()) writeFileSync(join(folder, String(number)), text);
    const program = fileURLToPath(new URL('test/kafka/client/ReadJaas.java', repositoryRoot));
    const { stdout } = await runProgram(folder, 'java', [program, folder, String(texts.length), ...SECTIONS]);
    return stdout
      .trim()
      .split(/\r?\n/)
      .map((line) => {
        const [verdict, ...options] = line.split(' ');
        return verdict === 'read' ? options.map((each) => Buffer.from(each, 'base64').toString()).sort() : null;
      });
  });
}

if (findProgram('javac') === null) console.log('skipped: JAAS beside Java: there is no javac on PATH');
else
  test("a right text has Java's options, and a damaged one never has others", async () => {
    const right = await fc.sample(rightText, { numRuns: 1_000, seed: 1 });
    const changed = await fc.sample(changedText, { numRuns: 5_000, seed: 1 });
    const inJava = await optionsInJava([...right, ...changed]);
    for (const [at, text] of right.entries()) assert.equal(optionsHere(text), inJava[at], JSON.stringify(text));
    let compared = 0;
    for (const [at, text] of changed.entries()) {
      const here = attempt(() => optionsHere(text));
      const there = inJava[right.length + at];
      if (here === undefined || there === null) continue;
      assert.equal(here, there, JSON.stringify(text));
      compared += 1;
    }
    assert.ok(compared > 1_000, `${compared} compared`);
  });

test('an empty password, a user who appears twice, and what Java would read otherwise are refused', () => {
  for (const [options, problem] of [
    ['user_a=""', /2: Each user must have a name and a password/],
    ['user_a="1" user_a="2"', /2: User "a" appears twice/],
    ['user_a=one/two\n', /2: The entry must be/],
    ['user_a=/one\n user_b=two', /2: The entry must be/],
    ['user_a="${password}"', /2: Java replaces/],
  ] as const)
    assert.throws(() => read(`KafkaServer { a.B required\n${options}; };`), problem);
  assert.throws(() => read(OLD_SECTION + OLD_SECTION), /4: The section KafkaServer appears twice/);
  assert.is(read('a.B required user_a="1"; c.D required user_a="2";').length, 2);
  assert.is(read('Server { a.B required user_a=""; };').length, 1);
});

test('options are read as they were written', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii', minLength: 1 }), (password) => {
      const text = `a.B required debug=true // comment\n${writeJaas([['user_a b', password]])}`;
      assert.is(optionsOf(read(text)).get('user_a b'), password);
    }),
  );
});

test.run();
