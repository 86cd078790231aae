/** Runs a list of calls on one replica, without the user's conditions. */
import { DEFINED } from '../../consensus/state-machine/state-machine.js';
import { must } from '../../errors/assert.js';
import { messageOf } from '../../errors/errors.js';
import { userFramesOf } from '../../errors/user-frames.js';
import type { Replica } from '../../typed/definition.js';
import { BuiltInQuery, encodeCall, type Outcome } from '../../typed/format.js';
import type { DefinedReplica } from '../../typed/replica.js';
import { Violation } from '../checks/violation.js';
import { toEntry, type CommandCall, type SimulatedCall } from './user-calls.js';
import { createSkewedDate, withReplaced } from './user-globals.js';

/** Creates a replica in the initial state of a version. Default: the newest. */
export type CreateReplica = (version?: number) => DefinedReplica;

export interface Replay {
  readonly replica: Replica<object>;
  /** One for each call. Null for a switch. */
  readonly outcomes: readonly (Outcome | null)[];
}

/** The log begins in the version of the first switch. Throws a `Violation` if a switch fails. */
export function replay(createReplica: CreateReplica, calls: readonly SimulatedCall[], version?: number): Replay {
  let replica = createReplica(calls.find(({ upgrade }) => upgrade !== undefined)?.upgrade?.from ?? version);
  const outcomes = withReplaced(globalThis, { Date: createSkewedDate(0) }, () =>
    calls.map((call) => {
      if (call.upgrade === undefined) return applyCall(replica, call);
      replica = upgrade(replica, createReplica(call.upgrade.to), call.index);
      return null;
    }),
  );
  return { replica, outcomes };
}

export function applyCall(replica: Replica<object>, call: CommandCall): Outcome {
  return replica.apply(toEntry(call), { index: call.index, term: 1 }) as Outcome;
}

/** The stack frames of the command that has failed at this index. */
export function framesAt(replica: Replica<object>, index: number): string {
  return (replica.query(encodeCall(BuiltInQuery.framesAt, [index])) as string | undefined) ?? '';
}

/** Does what a start with the new code does: it restores the snapshot, tries `migrate`, and logs the switch. */
function upgrade(former: DefinedReplica, next: DefinedReplica, index: number): DefinedReplica {
  try {
    next.restore(former.snapshot());
    next.apply(must(next[DEFINED].prepareUpgrade(false), 'a later version needs an upgrade'), { index, term: 1 });
    return next;
  } catch (error) {
    throw new Violation('upgrade', [messageOf(error), ...userFramesOf(error)].join('\n'));
  }
}
