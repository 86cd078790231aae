/**
 * Notices a command that writes to an inherited function, as `(words[word] ??= {}).text = …` does for the word
 * "constructor". Such a write changes the thread's global `Object`, which no snapshot contains.
 */
import type { Warn } from '../../consensus/state-machine/state-machine.js';
import type { Container } from './containers.js';
import { childPath, formatPath } from '../values/values.js';

interface Read {
  readonly container: Container;
  readonly key: string | symbol;
  readonly countBefore: number;
}

export class InheritedFunctions {
  readonly #reads = new Map<object, Read>();

  noteRead(container: Container, key: string | symbol, inherited: object): void {
    if (!this.#reads.has(inherited)) this.#reads.set(inherited, { container, key, countBefore: countKeys(inherited) });
  }

  /** Call it after the command, even if that has thrown: no undo reaches these writes. */
  warnOfWrites(warn: Warn): void {
    for (const [inherited, { container, key, countBefore }] of this.#reads) {
      if (countKeys(inherited) <= countBefore) continue;
      warn(
        'a write to an inherited function',
        `${formatPath(childPath(container, container.content, key))} is a function that JavaScript provides under the key "${String(key)}", and the command has written to it. ` +
          'That write is outside the state, and a restart can lose it. Use a Map for keys that callers choose.',
        'inheritedKey',
      );
    }
  }
}

/** Inherited keys count too, which shows a write to `constructor.prototype`. */
function countKeys(value: object): number {
  let count = 0;
  for (const _ in value) count += 1;
  return count;
}
