/** The interface that each fault implements, and the context that it may use. Types only. */
import type { CaughtRequest } from '../../kafka/broker/faults/fault-messages.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { DisturbedRequests, RequestFault, RequestRecord } from '../../cluster/kafka/faults/disturbed-requests.ts';
import type { MetadataStore } from '../../metadata/store/metadata-store.ts';
import type { Moment } from '../places/moments.ts';
import type { Owns } from '../service/service.ts';
import type { RequestKind, PlaceRequests, Occurrence } from '../places/request-kinds.ts';
import type { Supervisor } from '../service/supervisor.ts';
import type { Aftermath, Hit } from '../recording.ts';

export interface Fault {
  readonly name: string;
  readonly requestKind: RequestKind;
  /** The fault runs only with the option `all`, or if `only` names it. */
  readonly isOptional?: true;
  /** The fault hits the partition with the most messages, if that is the same in each run. */
  readonly choosesPartition?: true;
  /** The fault does not justify duplicates or a delay, so any that occur come from a crash. */
  readonly permitsNothing?: true;
  /** The fault needs a second broker. */
  readonly needsBrokers?: true;
  /** The fault hits the service, which the drill must have started. */
  readonly needsService?: true;
  /** Roughly how much longer the fault makes a run, with default client settings. */
  readonly takesMs?: number | 'outage';
  /** Lets the fault choose moments within a request. Default: only moments that fall on separate requests. */
  moments?(placeRequests: PlaceRequests): Moment[];
  /** Why this fault could not occur here with Kafka, or null if it could. */
  obstacle?(placeRequests: PlaceRequests): string | null;
  /**
   * Describes the fault in one sentence. The arguments include their nouns, as in "client billing" and "topic bills".
   */
  describe(words: { client: string; subject: string; outage: string }): string;
  /** Runs beside the test, which starts once the first disturbance is in force. Resolves when the fault is over. */
  inject(context: FaultContext): Promise<void>;
  /** Whether the test lasted long enough to show how the client recovers. */
  hasRecovered(aftermath: Aftermath): boolean;
}

/** What happens to a request. The context adds the selectors of the place. */
export interface Disturbance extends Omit<RequestFault, 'hold' | 'when'> {
  readonly when?: (request: Caught) => boolean | Promise<boolean>;
  readonly hold?: (request: Caught) => Promise<unknown>;
}

export interface Caught extends CaughtRequest {
  /** The topic, group or transactional id of the place, under its name in this run. */
  readonly subject: string;
}

/** A disturbance that has caught a request. */
export interface FiredFault {
  readonly request: Caught;
  readonly handle: DisturbedRequests;
}

/** The cluster of one run, and what observes it. */
export interface RecordedCluster {
  readonly cluster: Cluster;
  readonly store: MetadataStore;
  readonly record: RequestRecord;
}

/** What a fault can see and do during one run. */
export interface FaultContext extends RecordedCluster {
  readonly placeRequests: PlaceRequests;
  readonly moment: Moment;
  readonly outageMs: number;
  /** The messages that the fault has written. */
  readonly planted: Hit['planted'][number][];
  /** For calls that wait. They reject once the test has ended. */
  readonly wait: { readonly signal: AbortSignal; readonly timeoutMs: number };
  /** Tells whether a request comes from the service. Null if the drill has no service. */
  readonly owns: Owns | null;
  /** Only for faults with `needsService`. */
  readonly supervisor: Supervisor;
  /** While this holds a reason, the fault counts as not reached, whatever the test's outcome. */
  unmet: string | null;
  /** What has happened at the place in this run so far. */
  occurrences(): Promise<Occurrence[]>;
  /** Disturbs any request of the service, and resolves once it has caught one. */
  intercept(disturbance: RequestFault): Promise<{ request: CaughtRequest; handle: DisturbedRequests }>;
  /** Disturbs requests at the place, and resolves once it has caught one. */
  watch(disturbance: Disturbance): Promise<FiredFault>;
  /** Like `watch`, and the caught request is the hit. Resolves once its callback has run. */
  strike(disturbance: Disturbance): Promise<FiredFault>;
  /** Records the hit, for a fault that does not begin with its disturbance. */
  mark(fired: { request: Caught; handle: { id: number } }, group: Hit['group']): void;
  markKilled(): void;
  markFirstRefusedLookup(at: number): void;
  /** Records when the fault ended, for a fault that notices this only afterwards. */
  markOver(at: number): void;
  /** Calls back whenever the topic of the place is created, or at once if it exists. */
  onTopic(act: (name: string, partitions: number) => Promise<void>): void;
  /** Rejects once the test has ended. */
  sleep(ms: number): Promise<void>;
}
