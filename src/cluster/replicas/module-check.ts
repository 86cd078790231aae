/** Notices that the module of a definition was edited while its cluster runs. Each node loads it at its own start. */
import { readFileSync } from 'node:fs';
import type { Warn } from '../../consensus/state-machine/state-machine.js';
import { sourceFileOf } from '../../runtime/user-module.js';
import { ADVICE } from '../../base/errors/advice.js';

export class ModuleCheck {
  readonly #module: string;
  readonly #original: Buffer | null;

  constructor(module: string) {
    this.#module = module;
    this.#original = this.#read();
  }

  /** Call it when a node starts later than the cluster. */
  warnIfEdited(node: number, warn: Warn): void {
    if (this.#original === null || this.#read()?.equals(this.#original) !== false) return;
    warn(
      `an edited module on node ${node}`,
      `Node ${node} has loaded ${sourceFileOf(new URL(this.#module))}, which has changed since the cluster started, so the nodes can diverge. ` +
        `${ADVICE.compareStates} If they are equal, stop the whole cluster and start it again.`,
      'moduleEdited',
    );
  }

  /** Null if the module is no readable file. */
  #read(): Buffer | null {
    try {
      return readFileSync(sourceFileOf(new URL(this.#module)));
    } catch {
      return null;
    }
  }
}
