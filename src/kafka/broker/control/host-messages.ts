/** The messages between a broker's thread and the host. All of them survive structured clone. */
import type { MessagePort } from 'node:worker_threads';
import type { ThreadUsage } from '../../../consensus/metrics/thread-meter.ts';
import type { HeldLock } from '../../../consensus/storage/lock-file.ts';
import type { LogPosition, LogTail } from './log-tails.ts';
import type { ClearedOffsets } from '../shortcuts/cleared-offsets.ts';
import type { ClientInfo } from '../clients/client-info.ts';
import type { Endpoint } from '../endpoints.ts';
import type { BrokerOptions } from '../shell.ts';
import type { Acl } from '../security/access-rules.ts';
import type { SaslConfig } from '../security/sasl-users.ts';
import type { BrokerTraffic } from '../traffic.ts';
import type { LogEnd } from '../apis/list-offsets.ts';
import type { BrokerSetting } from '../apis/shared/broker-configs.ts';
import type { Activity } from '../clients/activity.ts';
import type { Disturbance, FaultNotice } from '../faults/fault-messages.ts';
import type { ClientRequest } from '../faults/recorded-requests.ts';
import type { NamedPartition } from '../log/partition-state.ts';
import type { CopiedMessage } from './copy-records.ts';
import type { LogEnds, Written } from './written-since.ts';
import type { ClientNotice } from '../clients/client-notices.ts';
import type { Exemption, FindingEntry } from '../findings/findings.ts';
import type { GivenReason } from '../findings/given-reasons.ts';
import type { Observation } from '../findings/observations.ts';
import type { BrokerSnapshot } from './broker-snapshot.ts';

/** Options of Node's TLS server. Certificates and keys are PEM strings. */
export interface BrokerTls {
  readonly cert?: string;
  readonly key?: string;
  /** Trusted certificates. A client certificate must be one of them or chain to one. */
  readonly ca?: string;
  /**
   * Requires a trusted client certificate. If `rejectUnauthorized` is false, clients without a certificate may connect
   * too.
   */
  readonly requestCert: boolean;
  readonly rejectUnauthorized?: boolean;
  readonly minVersion?: 'TLSv1.3';
  readonly maxVersion?: 'TLSv1.2';
}

export interface Listener extends Endpoint {
  /** Null: connections are not encrypted. */
  readonly tls: BrokerTls | null;
  /** Null: clients need no password. */
  readonly sasl: SaslConfig | null;
}

export interface BrokerConfig {
  readonly options: BrokerOptions;
  readonly listeners: readonly Listener[];
  /** The memory for the broker's logs. Null: the logs are in the folder given in its options. */
  readonly memory: SharedArrayBuffer | null;
  /** The memory of the cluster's `OffsetVersions`. */
  readonly offsetVersions: SharedArrayBuffer;
  /** The lock of the data folder. Null: there is no folder. */
  readonly lock: HeldLock | null;
  /** The timeout of calls to the metadata store. */
  readonly proposalTimeoutMs: number;
  /** Seeds the placement of the topics that it creates. */
  readonly seed: number;
}

/** The counters of a broker's thread. They are reported on request only. */
export interface BrokerCounts extends BrokerTraffic {
  readonly partitionsLed: number;
  readonly thread: ThreadUsage;
}

/** The defaults of topics that clients have set for all brokers, as of this index of the metadata. */
export interface ChangedTopicDefaults {
  readonly kind: 'topicDefaults';
  readonly index: number;
  readonly values: Readonly<Record<string, string>>;
  /** The partition count of new topics, while a launcher overrides `num.partitions`. */
  readonly partitions?: number | undefined;
}

/** Unsolicited messages from a broker to the host. Each is posted before the response to the client that caused it. */
export type BrokerNotice =
  | ClientNotice
  | { readonly kind: 'finding'; readonly finding: FindingEntry }
  | Exemption
  | Observation
  | GivenReason
  | ChangedTopicDefaults
  | FaultNotice;

/** The calls that the host can make to any broker, whether it runs in a thread or in the simulator. */
export interface BrokerQueries {
  /**
   * Begins the requests that are held back, so that none takes effect after a reset. Resolves with true once their
   * writes to the metadata are applied, and with false if there is no quorum.
   */
  prepareReset(deletesTopics: boolean): Promise<boolean>;
  /** Resolves once the broker knows the metadata up to the index of the reset, and has cleared its counters. */
  completeReset(index: number): Promise<void>;
  /** Deletes the messages before these ends, and clears its counters. Returns false if its disk has failed. */
  clear(cleared: ClearedOffsets): boolean;
  /** Replaces the broker's record of the last clear, without deleting messages. */
  applyCleared(cleared: ClearedOffsets): void;
  /** Resolves once the broker knows the metadata up to this index. */
  waitForIndex(index: number): Promise<void>;
  /**
   * Waits for the metadata `index`, then applies retention and compaction. With a `topic`, fully compacts that topic
   * instead.
   */
  cleanUp(index: number, topic: string | null): Promise<void>;
  /** Storage problems, as sentences for the status. */
  problems(): readonly string[];
  /** The records of the open connections. `withClosed` adds those closed since the last reset or clear. */
  activity(withClosed: boolean): Activity;
  /** Takes a snapshot of the broker's logs and connections, once it has applied the metadata up to `index`. */
  takeSnapshot(index: number): Promise<BrokerSnapshot>;
  /** What each log holds from that offset on. Null for a partition that this broker does not lead. */
  logTails(positions: readonly LogPosition[]): (LogTail | null)[];
  /** Resolves at the first activity at or after `since` (Unix ms), or after 500 ms. */
  waitForActivity(since: number): Promise<void>;
  /** This broker's partial record of each client. */
  clients(): readonly ClientInfo[];
  /** The settings of broker `id`, which need not be this one. Null if it is not in the metadata. */
  settings(id: number): BrokerSetting[] | null;
  acls(): Acl[];
  /** The requested start or end offset of each partition. Null for partitions that this broker does not lead. */
  endOffsets(partitions: readonly LogEnd[]): (number | null)[];
  logEnds(): LogEnds;
  writtenSince(ends: LogEnds): Written[];
  /** Begins to record when the replicas of a partition receive new messages. */
  recordCopies(partition: NamedPartition): void;
  /** Null: this broker does not lead the partition, or the record began too late. */
  describeCopies(partition: NamedPartition, offset: number): CopiedMessage | null;
  /** Handles a Kafka request as it would for a client. Neither the request nor the response has a length prefix. */
  exchange(request: Uint8Array): Promise<Uint8Array>;
  /** Replaces the active request faults. */
  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void;
  /**
   * Takes the recorded requests. `isLast`: the broker is about to be stopped, and handles nothing more, so that the
   * record is complete.
   */
  takeRecord(isLast: boolean): readonly ClientRequest[];
}

/** The calls that the host can make to a broker thread. */
export interface BrokerControl {
  /** `endpoints`: the broker's listeners, with their bound ports. */
  hello(): { readonly endpoints: readonly Endpoint[]; readonly logsId: string };
  /** Resolves once the broker knows the metadata up to this index, which is also the epoch of its registration. */
  register(brokerEpoch: number): Promise<void>;
  /**
   * Sets the link to another broker, replacing the previous one. Null: the link is cut. `delayMs` applies to everything
   * sent. `endpoints`: the listeners of that broker.
   */
  attachBroker(id: number, port: MessagePort | null, delayMs: number, endpoints: readonly Endpoint[]): void;
  metrics(): BrokerCounts;
  /** Serves the schema registry's requests on this port, like `exchange`. */
  attachRegistry(port: MessagePort): void;
  readonly queries: BrokerQueries;
  stop(): void;
}
