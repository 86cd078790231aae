/** Runs a list of calls on one replica, without the user's conditions. */
import { DEFINED } from '../../consensus/state-machine/state-machine.ts';
import { must } from '../../base/errors/assert.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { userFramesOf } from '../../base/errors/user-frames.ts';
import type { Replica } from '../../definitions/definition.ts';
import type { Outcome } from '../../definitions/format.ts';
import type { DefinedReplica } from '../../definitions/replica.ts';
import { Violation } from '../checks/violation.ts';
import { compareAcrossSwitch } from './user-stable-queries.ts';
import { toEntry, type HandlerCall, type SimulatedCall } from './user-calls.ts';
import { createSkewedDate, withReplaced } from './user-globals.ts';

/** Creates a replica in the initial state of a version. Default: the newest. */
export type CreateReplica = (version?: number) => DefinedReplica;

export interface Replay {
  readonly replica: DefinedReplica;
  /** One for each call that has run. Null for a switch. */
  readonly outcomes: readonly (Outcome | null)[];
  /** If a switch has failed. It is then the last call that has run, and `replica` has the state before it. */
  readonly violation: Violation | null;
}

/** The log begins in the version of the first switch. */
export function replay(createReplica: CreateReplica, calls: readonly SimulatedCall[]): Replay {
  let replica = createReplica(calls.find(({ upgrade }) => upgrade !== undefined)?.upgrade?.from);
  const outcomes: (Outcome | null)[] = [];
  return withReplaced(globalThis, { Date: createSkewedDate(0) }, () => {
    for (const call of calls) {
      outcomes.push(call.upgrade === undefined ? applyCall(replica, call) : null);
      if (call.upgrade === undefined) continue;
      const next = createReplica(call.upgrade.to);
      const violation =
        upgrade(replica, next, call) ?? compareAcrossSwitch(replica, next, call.queries ?? [], call.now);
      if (violation !== null) return { replica, outcomes, violation };
      replica = next;
    }
    return { replica, outcomes, violation: null };
  });
}

export function applyCall(replica: Replica<object>, call: HandlerCall): Outcome {
  if (call.query !== undefined) return replica.query(toEntry(call)) as Outcome;
  return replica.apply(toEntry(call), { index: call.index, term: 1 }) as Outcome;
}

/** Does what a start with the new code does: it restores the snapshot, tries `migrate`, and logs the switch. */
function upgrade(former: DefinedReplica, next: DefinedReplica, { index, now }: SimulatedCall): Violation | null {
  try {
    next.restore(former.snapshot());
    // As for a shared log, so that a state without commands is migrated too.
    next.apply(must(next[DEFINED].prepareUpgrade(true, now), 'a later version needs an upgrade'), { index, term: 1 });
    return null;
  } catch (error) {
    return new Violation('upgrade', [messageOf(error), ...userFramesOf(error)].join('\n'));
  }
}
