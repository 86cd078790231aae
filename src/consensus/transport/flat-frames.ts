/**
 * The most frequent frames cross threads as flat arrays. Cloning an object's field names takes three times as long as
 * cloning their values, and each frame is cloned twice.
 */
import type { EntryRun } from '../raft/entries.ts';
import type { Member, RaftMessage } from '../raft/messages.ts';
import type { LinkToNode, NodeToLink } from './messages.ts';

type Frame = Extract<NodeToLink, { kind: 'frame' }> & Extract<LinkToNode, { kind: 'frame' }>;
/** Demands the optional fields too, so that the compiler finds one that a flat frame would drop. */
type Complete<Fields> = Fields extends unknown ? Fields & Record<keyof Fields, unknown> : never;
type Head = [
  instanceId: number,
  term: number,
  to: number,
  toIncarnation: string,
  from: number,
  fromIncarnation: string,
];
type Run = [firstIndex: number, term: number, count: number, data: Uint8Array];

export type FlatFrame =
  | ['appendEntries', ...Head, previousIndex: number, previousTerm: number, commitIndex: number, ...Run[number][]]
  | ['appendResponse', ...Head, index: number]
  | ['heartbeat', ...Head, round: number, commitIndex: number]
  | ['heartbeatResponse', ...Head, round: number];

const RUNS_AT = 10;
const RUN_LENGTH = 4;

export function flatten<Posted extends NodeToLink | LinkToNode>(posted: Posted): Posted | FlatFrame {
  const frame: NodeToLink | LinkToNode = posted;
  if (frame.kind !== 'frame' || frame.messages.length !== 1) return posted;
  return (
    flatFrameOf(
      frame.messages[0] as RaftMessage,
      'toInstanceId' in frame ? frame.toInstanceId : frame.fromInstanceId,
    ) ?? posted
  );
}

function flatFrameOf(message: RaftMessage, instanceId: number): FlatFrame | null {
  const { kind, term, to, from } = message;
  const flat: unknown[] = [kind, instanceId, term, to.id, to.incarnation, from.id, from.incarnation];
  if (kind === 'appendEntries') {
    flat.push(message.previousIndex, message.previousTerm, message.commitIndex);
    for (const run of message.runs) flat.push(run.firstIndex, run.term, run.count, run.data);
  } else if (kind === 'appendResponse' && message.success) flat.push(message.index);
  else if (kind === 'heartbeat') flat.push(message.round, message.commitIndex);
  else if (kind === 'heartbeatResponse') flat.push(message.round);
  else return null;
  return flat as FlatFrame;
}

/** A flat frame names one incarnation of a node: the receiver's on the way to the link, and the sender's after it. */
export function unflatten<Posted extends NodeToLink | LinkToNode>(
  posted: Posted | FlatFrame,
): Posted | Complete<Frame> {
  if (!Array.isArray(posted)) return posted;
  return { kind: 'frame', toInstanceId: posted[1], fromInstanceId: posted[1], messages: [messageIn(posted)] };
}

function messageIn(flat: FlatFrame): Complete<RaftMessage> {
  const term = flat[2];
  const to: Complete<Member> = { id: flat[3], incarnation: flat[4] };
  const from: Complete<Member> = { id: flat[5], incarnation: flat[6] };
  switch (flat[0]) {
    case 'appendEntries': {
      const [kind, , , , , , , previousIndex, previousTerm, commitIndex] = flat;
      return { kind, to, from, term, previousIndex, previousTerm, runs: runsIn(flat), commitIndex };
    }
    case 'appendResponse':
      return { kind: flat[0], to, from, term, success: true, index: flat[7], hintIndex: 0, hintTerm: 0 };
    case 'heartbeat':
      return { kind: flat[0], to, from, term, commitIndex: flat[8], round: flat[7] };
    case 'heartbeatResponse':
      return { kind: flat[0], to, from, term, round: flat[7] };
  }
}

function runsIn(flat: FlatFrame): EntryRun[] {
  const runs: Complete<EntryRun>[] = [];
  for (let at = RUNS_AT; at < flat.length; at += RUN_LENGTH) {
    const [firstIndex, term, count, data] = flat.slice(at, at + RUN_LENGTH) as Run;
    runs.push({ firstIndex, term, count, data });
  }
  return runs;
}
