/** Decides which of a user's calls fail, and with which error. */
import { randomUUID } from 'node:crypto';
import { ADVICE } from '../../base/errors/advice.js';
import { must } from '../../base/errors/assert.js';
import { ClusterError } from '../../base/errors/errors.js';
import { createRandom, drawChance, drawInteger, type Random } from '../../base/random/random.js';
import type { DisturbableCall, ErrorInjector, InjectedError } from '../../consensus/client/injected-errors.js';
import { ERRORS_OF, type CallKind } from './call-faults.js';
import type { CallError, CallFault, DisturbedCalls } from './disturbed-calls.js';

interface ActiveFault {
  readonly id: number;
  readonly fault: CallFault;
  /** Null: all calls. */
  readonly names: ReadonlySet<string> | null;
  readonly random: Random;
  left: number;
  hits: number;
}

export class CallInjector implements ErrorInjector {
  #faults: ActiveFault[] = [];
  #lastId = 0;

  /** Includes those that have ended since `forgetEnded()`. */
  list(): DisturbedCalls[] {
    return this.#faults.map(handleOf);
  }

  /** `fault` has passed `checkCallFault`. */
  add(fault: CallFault, seedOf: (id: number) => number): DisturbedCalls {
    const { calls, rate, count = rate === undefined ? 1 : Number.POSITIVE_INFINITY } = fault;
    const names = calls === undefined ? null : new Set([calls].flat());
    const id = (this.#lastId += 1);
    const active = { id, fault, names, random: createRandom(seedOf(id)), left: count, hits: 0 };
    this.#faults.push(active);
    return handleOf(active);
  }

  forgetEnded(): void {
    this.#faults = this.#faults.filter(({ left }) => left > 0);
  }

  hitCall({ method, kind, needsLeader, requestId }: DisturbableCall): InjectedError | null {
    const name = method.replace(/\(.*/s, '');
    const hit = this.#hit(name, kind, needsLeader);
    if (hit === null) return null;
    const { code, active } = hit;
    const injected = describeInjection(code, name);
    if (code !== 'OutcomeUnknown')
      return { error: { code, message: `${injected} The call has had no effect.`, details: { injected: true } } };
    const id = requestId ?? randomUUID();
    const message = `${injected} ${ADVICE.requestId}`;
    const error = { code, message, details: { requestId: id, cause: 'Timeout', injected: true } };
    return (active.fault.afterEffect ?? drawChance(active.random, 0.5)) ? { error, sendWithId: id } : { error };
  }

  hitWatch(lastIndex: number): ClusterError | null {
    const hit = this.#hit('watch', 'watch', false);
    if (hit === null) return null;
    const message = `${describeInjection(hit.code, 'watch')} Watch again from details.resumeFrom.`;
    return new ClusterError('SlowConsumer', message, { resumeFrom: lastIndex, injected: true });
  }

  /** The oldest fault that selects the call hits it. */
  #hit(name: string, kind: CallKind, needsLeader: boolean): { code: CallError; active: ActiveFault } | null {
    for (const active of this.#faults) {
      const { fault, names, random } = active;
      if (active.left === 0 || names?.has(name) === false) continue;
      const codes = ERRORS_OF[kind].filter((code) => allows(fault, code) && (needsLeader || code !== 'NoLeader'));
      if (codes.length === 0 || !drawChance(random, fault.rate ?? 1)) continue;
      active.left -= 1;
      active.hits += 1;
      return { code: must(codes[drawInteger(random, 0, codes.length)], 'it is drawn from them'), active };
    }
    return null;
  }
}

function describeInjection(code: CallError, method: string): string {
  return `${code} was injected into ${method}() by disturbCalls() or chaos().`;
}

function allows({ error, afterEffect }: CallFault, code: CallError): boolean {
  return afterEffect === true ? code === 'OutcomeUnknown' : code === (error ?? code);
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
