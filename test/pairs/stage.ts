/** Where a pair runs: a simulated cluster, or one with threads. */
import type { BrokerHandle, Cluster, MetadataStore, TopicHandle } from '../../src/index.ts';
import type { Exactness, Fault, Plan, ProducerPlan, ReaderPlan } from './plan.ts';

/** The part of the public API that the steps use. */
export interface TestedCluster extends Pick<
  Cluster,
  'age' | 'moveLeader' | 'evictMember' | 'waitForGroup' | 'waitForConsumers' | 'consumerGroups'
> {
  store(): MetadataStore;
  topic(name: string): Pick<TopicHandle, 'send' | 'messages' | 'empty'>;
  broker(id: number): Pick<BrokerHandle, 'kill' | 'restart' | 'pause'>;
  disturbRequests(fault: Fault): Promise<{ end(): void }>;
  waitForIdle(options: Exactness & { timeoutMs: number }): Promise<void>;
  setBaseline(): Promise<unknown>;
  clear(options: Exactness & { idleTimeoutMs: number }): Promise<{ readonly busy: readonly string[] }>;
  reset(options: { rejoinTimeoutMs: number }): Promise<void>;
}

export interface Socket {
  write(bytes: Uint8Array): void;
  close(): void;
}

/** All that a client of `wire` needs. */
export interface Network {
  readonly brokerIds: readonly number[];
  connect(broker: number, onData: (bytes: Uint8Array) => void, onClosed: () => void): Socket;
  sleep(ms: number): Promise<void>;
  unixMs(): number;
}

export interface Producer {
  /** A transactional one begins a transaction, unless one is open. */
  send(topic: string, partition: number, values: readonly string[]): Promise<void>;
  /** Ends the open transaction, if there is one. */
  end(commits: boolean): Promise<void>;
  /** As a service does after a failure: it starts again with a new id or epoch. */
  renew(): Promise<void>;
  close(): Promise<void>;
}

/** What a reader tells, and how a test controls it. */
export interface Reading {
  /** A group or a tail fetches nothing then, and a share group acknowledges nothing. */
  readonly isHeld: boolean;
  /** For a client that must be told. */
  onHold?: (isHeld: boolean) => void;
  received(value: string): void;
  /** The copier has written its copy, and not yet committed. */
  copied(value: string): void;
  /** Something that the user of the client would see, such as a rebalance or a position that is out of range. */
  noticed(what: string): void;
}

export interface Stage {
  readonly cluster: TestedCluster;
  readonly network: Network;
  /** Longer than anything takes that ends at all. */
  readonly patienceMs: number;
  /** How long a clear waits for work in flight. */
  readonly idleTimeoutMs: number;
  /** Null: there is none. */
  readonly registry: { register(subject: string, schema: string): Promise<void>; list(): Promise<unknown> } | null;
  producer(plan: ProducerPlan): Promise<Producer>;
  reader(plan: ReaderPlan, reading: Reading): Promise<{ close(): Promise<void> }>;
}

/** Runs the work on a cluster without topics and clients. */
export type OnStage = <Result>(plan: Plan, work: (stage: Stage) => Promise<Result>) => Promise<Result>;

/** As the launchers have it, but shorter: a test that leaves work open costs this much. */
export const IDLE_TIMEOUT_MS = 1_000;
/** How long the copier works on a message. */
export const WORK_MS = 20;
/** How often readers send heartbeats and look for new partitions, and how long their fetches wait. */
export const BEAT_MS = 250;
export const COPY = 'copy of ';
