/** The messages between a broker's thread and the host. All of them survive structured clone. */
import type { MessagePort } from 'node:worker_threads';
import type { ThreadUsage } from '../metrics/thread-meter.js';
import type { HeldLock } from '../consensus/storage/lock-file.js';
import type { Endpoint } from './endpoints.js';
import type { BrokerOptions } from './shell.js';
import type { SaslConfig } from './security/sasl-users.js';
import type { BrokerTraffic } from './traffic.js';

/** The broker's own ports to a new life of a node. */
export interface NodePorts {
  readonly id: number;
  readonly life: number;
  readonly nodePort: MessagePort;
  readonly storePort: MessagePort;
}

/** Options of Node's TLS server. Certificates and keys are PEM texts. */
export interface BrokerTls {
  readonly cert?: string;
  readonly key?: string;
  /** A PKCS12 keystore, instead of `cert` and `key`. */
  readonly pfx?: Uint8Array;
  readonly passphrase?: string;
  /** Signs the certificates of clients. */
  readonly ca?: string;
  /** Only clients with such a certificate may connect, unless `rejectUnauthorized` is false. */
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
  /** The memory for its logs. Null: they are in the folder given in its options. */
  readonly memory: SharedArrayBuffer | null;
  /** The lock of the data folder. Null: there is no folder. */
  readonly lock: HeldLock | null;
  /** The timeout of calls to the metadata store. */
  readonly proposalTimeoutMs: number;
  /** Seeds the placement of the topics that it creates. */
  readonly seed: number;
}

export interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

/** The way of one message to the replicas of its partition, as the leader saw it. */
export interface CopiedMessage {
  /** The broker that led the partition. */
  readonly leader: number;
  /** Milliseconds from the time when the leader had written the message. Null: it is not committed yet. */
  readonly committedAfterMs: number | null;
  readonly followers: readonly {
    readonly broker: number;
    readonly inSync: boolean;
    /** When the leader learned that the follower has the message. Null: it has not learned that yet. */
    readonly afterMs: number | null;
  }[];
}

/** The counters of a broker's thread. They are reported on request only. */
export interface BrokerCounts extends BrokerTraffic {
  readonly partitionsLed: number;
  readonly thread: ThreadUsage;
}

/** What shall happen to some requests of clients. */
export interface Disturbance {
  /** Null: any. */
  readonly api: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  /** Null: no error, the request is only late. */
  readonly errorCode: number | null;
  readonly delayMs: number;
  /** How many requests are still to be disturbed. All brokers share this memory. */
  readonly left: Int32Array;
}

export interface ClientRequest {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly broker: number;
  /** Kafka's name, such as 'Produce'. */
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  /** The request with Kafka's names of its fields. Bytes are replaced by their number. */
  readonly request: Readonly<Record<string, unknown>>;
  /** Null: the client wanted none. */
  readonly answer: Readonly<Record<string, unknown>> | null;
}

export interface LogEnd extends NamedPartition {
  /** `start`: the oldest message that is kept. Default: the end of the committed messages. */
  readonly side?: 'start';
}

/** The latest requests of the consumers that are connected to one broker. Times are in Unix ms. */
export interface ConsumerActivity {
  /** When members received their assignments. */
  readonly syncs: readonly { readonly memberId: string; readonly generation: number; readonly at: number }[];
  /** One for each connection. `partitions`: the ids of those that it requested at a valid offset. */
  readonly fetches: readonly {
    readonly clientId: string;
    readonly partitions: readonly string[];
    readonly at: number;
  }[];
}

export interface BrokerControl {
  /** `endpoints`: its listeners, with the ports that they have got. */
  hello(): { readonly endpoints: readonly Endpoint[]; readonly logsId: string };
  /** Resolves once the broker knows the metadata up to this index, which is also the epoch of its registration. */
  register(brokerEpoch: number): Promise<void>;
  /**
   * Begins the requests that are held back, so that none takes effect after a reset. Resolves with true once their
   * writes to the metadata are applied, and with false if there is no quorum.
   */
  prepareReset(): Promise<boolean>;
  /** Resolves once the broker knows the metadata up to the index of the reset, and has cleared its counters. */
  completeReset(index: number): Promise<void>;
  /** Sentences for the status. */
  problems(): readonly string[];
  consumerActivity(): ConsumerActivity;
  /**
   * Sets the link to another broker, replacing the previous one. Null: the link is cut. `delayMs` applies to everything
   * sent. `endpoints`: the listeners of that broker.
   */
  attachBroker(id: number, port: MessagePort | null, delayMs: number, endpoints: readonly Endpoint[]): void;
  metrics(): BrokerCounts;
  /** One end of each partition's log. Null for partitions that it does not lead. */
  endOffsets(partitions: readonly LogEnd[]): (number | null)[];
  /** Begins to record when the replicas of a partition receive new messages. */
  recordCopies(place: NamedPartition): void;
  /** Null: this broker does not lead the partition, or the record began too late. */
  describeCopies(place: NamedPartition, offset: number): CopiedMessage | null;
  /** Answers a request as it would answer a client. Neither has its length before it. */
  exchange(request: Uint8Array): Promise<Uint8Array>;
  /** Replaces the disturbances that were set before. */
  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void;
  takeRecord(): readonly ClientRequest[];
  stop(): void;
}
