/** The state at one end of a migration, with the summary by which both ends are compared. */
import { digestOf } from '../../consensus/state-machine/digest.ts';
import type { ReplicatedState } from '../../consensus/state-machine/exactly-once.ts';
import { decodeSnapshot } from '../../consensus/state-machine/replicated-snapshot.ts';
import type { ClusterMetadata } from '../../metadata/model.ts';

/** A summary of the state in the source or the target. */
export interface MigratedState {
  /** The index of the last log entry that the state includes. */
  index: number;
  /** A hash over the state, the sessions and the request ids. For the metadata, it is that of `dump`. */
  stateHash: string;
  /** These three are 0 for your own state machine. */
  brokers: number;
  topics: number;
  partitions: number;
  /** The numbers of remembered client sessions and of users' own request ids. */
  sessions: number;
  requestIds: number;
}

export interface EncodedState {
  readonly position: { readonly index: number; readonly term: number };
  /** The state, encoded as a snapshot. */
  readonly content: Uint8Array;
  readonly summary: MigratedState;
}

export function encodeState(state: ReplicatedState, isMetadata: boolean): EncodedState {
  const captured = state.capture();
  const { index, term } = captured.description;
  const content = Buffer.concat([...captured.serialize()]);
  const { sessions, requestIds } = decodeSnapshot(content);
  const { brokers = {}, topics = {}, partitions = {} } = isMetadata ? (state.dump() as ClusterMetadata) : {};
  const summary = {
    index,
    stateHash: isMetadata ? state.digest() : digestOf([content]),
    brokers: Object.keys(brokers).length,
    topics: Object.keys(topics).length,
    partitions: Object.keys(partitions).length,
    sessions: sessions.sessions.length,
    requestIds: requestIds.count,
  };
  return { position: { index, term }, content, summary };
}
