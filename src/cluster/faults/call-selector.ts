/** The faults of calls: decides which of a user's calls they hit, and with which error, delay and outcome. */
import { types } from 'node:util';
import { must } from '../../base/errors/assert.ts';
import { ClusterError, invalid, messageOf } from '../../base/errors/errors.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { performance } from '../../base/time/real-time.ts';
import { errorOfFault } from './call-fault-text.ts';
import { ERRORS_OF, type CallKind } from './call-faults.ts';
import type { CallError, CallFault, DisturbedCalls, SelectableCall } from './disturbed-calls.ts';

export interface Hit {
  readonly faultId: number;
  /** Null: the call is only delayed. */
  readonly error: CallError | null;
  readonly afterEffect: boolean | 'late';
  readonly delayMs: number;
}

/** Makes a hit slow whenever none has been for `pauseMs`. */
export interface SlowCalls {
  readonly delayMs: number;
  readonly pauseMs: number;
}

interface ActiveFault {
  readonly id: number;
  readonly fault: CallFault;
  /** Null: all calls. */
  readonly names: ReadonlySet<string> | null;
  readonly random: Random;
  readonly slow: (SlowCalls & { lastAtMs: number }) | undefined;
  toSkip: number;
  left: number;
  hits: number;
}

const OUTCOMES = [false, true, 'late'] as const;
/** Bounds the faults of a cluster that is served for long. */
const MAX_ENDED_FAULTS = 100;

export class CallSelector {
  #faults: ActiveFault[] = [];
  #lastId = 0;

  /** Includes the last ones that have ended since `forgetEnded()`. */
  list(): DisturbedCalls[] {
    return this.#faults.map(handleOf);
  }

  /** `fault` has passed `checkCallFault`. */
  add(fault: CallFault, seedOf: (id: number) => number, slowCalls?: SlowCalls): DisturbedCalls {
    const { calls, rate, skip = 0, count = rate === undefined ? 1 : Number.POSITIVE_INFINITY } = fault;
    const names = calls === undefined ? null : new Set([calls].flat());
    const id = (this.#lastId += 1);
    const slow = slowCalls && { ...slowCalls, lastAtMs: performance.now() };
    const active = { id, fault, names, random: createRandom(seedOf(id)), slow, toSkip: skip, left: count, hits: 0 };
    const dropped = this.#faults.filter(({ left }) => left === 0).slice(0, -MAX_ENDED_FAULTS);
    this.#faults = [...this.#faults.filter((other) => !dropped.includes(other)), active];
    return handleOf(active);
  }

  forgetEnded(): void {
    this.#faults = this.#faults.filter(({ left }) => left > 0);
  }

  /**
   * The oldest fault that selects the call hits it. `needsLeader`: false for a local read, and for a write to a named
   * node. Throws `InvalidArgument` if a fault's `when` fails.
   */
  hit(call: SelectableCall, kind: CallKind, needsLeader: boolean): Hit | null {
    let hit: Hit | null = null;
    for (const active of this.#faults) {
      if (active.left === 0 || active.names?.has(call.name) === false) continue;
      // A call that an older fault has hit still counts for `skip`, so that each fault numbers the calls alike.
      if (hit !== null && active.toSkip === 0) continue;
      const errors = errorsFor(active.fault, kind, needsLeader);
      if (errors.length === 0 || !isSelected(active.fault, call)) continue;
      if (active.toSkip > 0) active.toSkip -= 1;
      else if (drawChance(active.random, active.fault.rate ?? 1)) hit = drawHit(active, errors, kind);
    }
    return hit;
  }
}

/** Those of the fault's errors that such a call can really give. */
function errorsFor(fault: CallFault, kind: CallKind, needsLeader: boolean): readonly Hit['error'][] {
  if (kind === 'watch' && fault.delayMs !== undefined) return [];
  const wanted = errorOfFault(fault);
  if (wanted === null) return [null];
  return ERRORS_OF[kind].filter(
    (error) => (wanted === 'drawn' || wanted === error) && (needsLeader || error !== 'NoLeader'),
  );
}

function isSelected({ when }: CallFault, call: SelectableCall): boolean {
  let result: unknown;
  try {
    result = when === undefined || when(call);
  } catch (cause) {
    const message = `The option when of disturbCalls() has thrown for ${call.name}(): ${messageOf(cause)}`;
    throw new ClusterError('InvalidArgument', message, {}, { cause });
  }
  if (types.isPromise(result)) throw invalid('The option when of disturbCalls() must return a boolean, not a promise.');
  return Boolean(result);
}

function drawHit(active: ActiveFault, errors: readonly Hit['error'][], kind: CallKind): Hit {
  const { id, fault, random } = active;
  active.left -= 1;
  active.hits += 1;
  const error = errors[drawInteger(random, 0, errors.length)] ?? null;
  const drawOutcome = (): Hit['afterEffect'] => must(OUTCOMES[drawInteger(random, 0, OUTCOMES.length)], 'an outcome');
  const afterEffect = error === 'OutcomeUnknown' && (fault.afterEffect ?? drawOutcome());
  return { faultId: id, error, afterEffect, delayMs: kind === 'watch' ? 0 : takeDelayMs(active) };
}

function takeDelayMs({ fault, slow }: ActiveFault): number {
  if (slow === undefined) return fault.delayMs ?? 0;
  if (performance.now() < slow.lastAtMs + slow.pauseMs) return 0;
  slow.lastAtMs = performance.now() + slow.delayMs;
  return slow.delayMs;
}

function handleOf(active: ActiveFault): DisturbedCalls {
  return {
    id: active.id,
    fault: active.fault,
    get left() {
      return active.left;
    },
    get hits() {
      return active.hits;
    },
    end() {
      active.left = 0;
    },
  };
}
