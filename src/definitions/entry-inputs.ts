/** The time and the random numbers of a command or migration. Replays depend on them, so they must never change. */
import { createHash } from 'node:crypto';
import { ADVICE } from '../base/errors/advice.js';
import { drawFraction, type Random } from '../base/random/random.js';
import type { Warn } from '../consensus/state-machine/state-machine.js';
import type { AnyDefinition, CommandContext } from './definition.js';
import type { FormatRules } from './format-rules.js';

/** The clock advances, so that a loop which waits for a time ends. */
const READS_PER_MS = 1_000;

const NEVER_STORED =
  'If the value is never stored or returned, set checkDeterminism: false in a new version. Its commands then also get the real Date and Math.random(), and must use this.now.';

/** What the wrappers of `entry-globals.ts` ask while an entry runs. Null stands for the real value. */
export interface EntryInputs {
  now(): number | null;
  random(): number | null;
  /** Called before a function of `crypto` that makes random values for its caller. */
  beforeCrypto(name: string): void;
}

/** `version`: the one whose code runs. Null if that asks for the real values. */
export function inputsFor(
  version: AnyDefinition,
  rules: FormatRules,
  context: CommandContext,
  warn: Warn,
): EntryInputs | null {
  if (version.checkDeterminism === false) return null;
  return rules.hasDeterministicInputs ? new DeterministicInputs(context) : realInputs(warn);
}

class DeterministicInputs implements EntryInputs {
  readonly #now: number;
  readonly #index: number;
  #reads = 0;
  #random: Random | null = null;

  constructor({ now, index }: CommandContext) {
    this.#now = now;
    this.#index = index;
  }

  now(): number {
    const passedMs = Math.floor(this.#reads / READS_PER_MS);
    this.#reads += 1;
    return Math.trunc(this.#now) + passedMs;
  }

  random(): number {
    this.#random ??= this.#seed();
    // Two draws fill all 53 bits, so that ids from them collide as rarely as real ones.
    const high = drawFraction(this.#random);
    return high + Math.floor(drawFraction(this.#random) * 2 ** 21) / 2 ** 53;
  }

  beforeCrypto(name: string): never {
    throw new TypeError(
      `crypto.${name}() would give each replica another value. Pass the random value as an argument, or use this.index as an id. ` +
        NEVER_STORED,
    );
  }

  #seed(): Random {
    const digest = createHash('sha256').update(`${this.#index} ${this.#now}`).digest();
    return { a: digest.readInt32LE(0), b: digest.readInt32LE(4), c: digest.readInt32LE(8), counter: 1 };
  }
}

/** For the entries of earlier formats. A prefix on etcd keeps writing those until it is upgraded. */
function realInputs(warn: Warn): EntryInputs {
  const read = (what: string): null => {
    warn(
      'a real clock or random source',
      `${what} has its real value, since the entry has the format of an earlier release. So replicas and replays can differ. ${ADVICE.upgradeForInputs}`,
    );
    return null;
  };
  return {
    now: () => read('Date'),
    random: () => read('Math.random()'),
    beforeCrypto: (name) =>
      warn(
        'a real random id',
        `crypto.${name}() gives each replica another value, and will fail its command once the format of this release is in force. Pass the random value as an argument. ${NEVER_STORED}`,
      ),
  };
}
