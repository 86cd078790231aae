/** What each file in `faults` provides, and what it may use. Types only. */
import type { CaughtRequest } from '../../broker/faults/fault-messages.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { DisturbedRequests, RequestFault, RequestRecord } from '../../cluster/faults/disturbed-requests.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import type { Moment } from '../places/moments.js';
import type { Owns } from '../service/service.js';
import type { RequestKind, PlaceRequests, Occurrence } from '../places/request-kinds.js';
import type { Supervisor } from '../service/supervisor.js';
import type { Aftermath, Hit } from '../recording.js';

export interface Fault {
  readonly name: string;
  readonly requestKind: RequestKind;
  /** It runs only with `all`, or if `only` names it. */
  readonly isOptional?: true;
  /** It strikes the partition with the most messages, if that is the same in each run. */
  readonly choosesPartition?: true;
  /** It gives no cause for duplicates or a delay, so they come from a crash. */
  readonly permitsNothing?: true;
  /** It needs a second broker. */
  readonly needsBrokers?: true;
  /** It strikes the service, which the drill must have started. */
  readonly needsService?: true;
  /** About how much longer it makes a run, with the defaults of clients. */
  readonly takesMs?: number | 'outage';
  /** It chooses its moment within a request. Default: those moments that fall on requests of their own. */
  moments?(placeRequests: PlaceRequests): Moment[];
  /** Why Kafka could not bring this fault here. Null: it could. */
  obstacle?(placeRequests: PlaceRequests): string | null;
  /** One sentence. The words come with their nouns, as in "client billing" and "topic bills". */
  describe(words: { client: string; subject: string; outage: string }): string;
  /** Runs beside the test, which starts once the first disturbance is in force. Resolves when the fault is over. */
  inject(context: FaultContext): Promise<void>;
  /** Whether the test lasted long enough to show how the client goes on. */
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
  /** Null: the drill has no service. */
  readonly owns: Owns | null;
  /** Only for faults with `needsService`. */
  readonly supervisor: Supervisor;
  /** While it has a reason, the fault counts as not reached, whatever becomes of the test. */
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
  /** For a fault that notices only afterwards that it is over. */
  markOver(at: number): void;
  /** Calls back whenever the topic of the place is created, or at once if it exists. */
  onTopic(act: (name: string, partitions: number) => Promise<void>): void;
  /** Rejects once the test has ended. */
  sleep(ms: number): Promise<void>;
}
