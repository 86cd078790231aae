/**
 * Notices a command that writes to an inherited function, as `(words[word] ??= {}).text = …` does for the word
 * "constructor". Such a write changes the thread's global `Object`, which no snapshot contains.
 */
import type { Warn } from '../../consensus/state-machine/state-machine.ts';
import { BuiltIn } from './built-ins.ts';
import type { Container } from './containers.ts';
import { childPath, formatPath } from '../values/values.ts';

interface Read {
  readonly container: Container;
  readonly key: string | symbol;
  readonly builtIn: BuiltIn;
}

export class InheritedFunctions {
  readonly #reads = new Map<object, Read>();
  readonly #refusesWrites: boolean;
  #isChecked = false;

  /** Without `refusesWrites`, a write stays, since later entries of that format may have read it. */
  constructor(refusesWrites: boolean) {
    this.#refusesWrites = refusesWrites;
  }

  noteRead(container: Container, key: string | symbol, inherited: object): void {
    if (this.#reads.has(inherited)) return;
    const builtIn = BuiltIn.of(inherited);
    // The methods of an array are read all the time, and no caller chooses its keys.
    if (this.#refusesWrites && !Array.isArray(container.content)) builtIn.guardReadOnlyFields();
    this.#reads.set(inherited, { container, key, builtIn });
  }

  /** Call it before the commit. */
  refuseWrites(): void {
    if (!this.#refusesWrites) return;
    for (const read of this.#reads.values()) if (read.builtIn.isChanged()) throw new TypeError(describeWrite(read));
    this.#isChecked = true;
  }

  /** Call it after the command, even if that has thrown: no undo reaches these writes. */
  end(warn: Warn): void {
    if (this.#isChecked) return;
    for (const read of this.#reads.values()) {
      if (!read.builtIn.isChanged()) continue;
      if (this.#refusesWrites) read.builtIn.restore();
      else warn('a write to an inherited function', describeWrite(read));
    }
  }
}

function describeWrite({ container, key }: Read): string {
  return (
    `${formatPath(childPath(container, {}, key))} is a function that JavaScript provides under the key "${String(key)}", and the command has written to it. ` +
    'That write is outside the state, so a restart would lose it. Use a Map for keys that callers choose.'
  );
}
