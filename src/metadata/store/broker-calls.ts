/** The calls of a broker to the metadata store. Types only. */
import type { GroupApi } from './group-calls.ts';
import type { MetadataStore } from './metadata-store.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';

type OfStore = Pick<
  MetadataStore,
  | 'heartbeat'
  | 'query'
  | 'propose'
  | 'alterIsr'
  | 'createTopics'
  | 'deleteTopic'
  | 'addPartitions'
  | 'alterTopicConfigs'
  | 'electLeaders'
  | 'alterReassignments'
>;

/** A Raft node. */
export interface QuorumNode {
  readonly id: number;
  readonly isVoter: boolean;
  /** Null: the leader does not reach the node. */
  readonly lastLogIndex: number | null;
}

/** The Raft nodes that store the metadata. */
export interface Quorum {
  /** Null: there is none at the moment. */
  readonly leader: number | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly nodes: readonly QuorumNode[];
  /** In Unix ms. */
  readonly askedAt: number;
}

export type StoreCalls = OfStore & { describeQuorum(): Promise<Quorum> };
export type StoreMethod = keyof StoreCalls;
export type GroupMethod = keyof GroupApi;

export type StoreValue<Method extends StoreMethod> = Awaited<ReturnType<StoreCalls[Method]>>;
export type GroupValue<Method extends GroupMethod> = Awaited<ReturnType<GroupApi[Method]>>;
export type StoreResult<Value = unknown> = { readonly value: Value } | { readonly error: ErrorValue };

/** `done` is called exactly once. */
export type CallStore = <Method extends StoreMethod>(
  method: Method,
  parameters: Parameters<StoreCalls[Method]>,
  done: (result: StoreResult<StoreValue<Method>>) => void,
) => void;

/** Like `CallStore`, for the methods of `store.groups`. */
export type CallGroups = <Method extends GroupMethod>(
  method: Method,
  parameters: Parameters<GroupApi[Method]>,
  done: (result: StoreResult<GroupValue<Method>>) => void,
) => void;
