/**
 * The interface of code that receives bytes from outside, with the rules that must hold for any bytes. Types, and the
 * error for a broken rule.
 */
import type { Random } from '../../src/base/random/random.ts';

/** 'refused' means a documented refusal: a typed error, or a result that says so. */
export type Outcome = 'accepted' | 'refused';

export interface Target {
  /** The name of the kind, as in the replay command. */
  readonly kind: string;
  /** The relative share of this kind in all inputs. */
  readonly share: number;
  /** The limit as a multiple of the usual time; 10,000 by default. */
  readonly timesAsLong?: number;
  /**
   * Creates a fresh state for a group of inputs. Each call of the returned function draws and tries one input, and
   * throws when a rule does not hold.
   */
  create(): (random: Random) => Outcome;
}

/** Thrown when a rule does not hold. */
export class BrokenRule extends Error {
  override readonly name = 'BrokenRule';
}

export function require(holds: boolean, rule: string): void {
  if (!holds) throw new BrokenRule(rule);
}

/** Returns 'refused' when the call throws an error of the documented class. Other errors are thrown on. */
export function outcomeOf(call: () => unknown, documented: new (...parameters: never[]) => Error): Outcome {
  try {
    call();
    return 'accepted';
  } catch (error) {
    if (error instanceof documented) return 'refused';
    throw error;
  }
}
