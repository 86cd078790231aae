/** What `startCluster`, `connectStore` and `connectStateMachine` all return. Types only. */
import type { ClusterError } from '../base/errors/errors.ts';
import type { HealthProblem } from '../metadata/queries/health.ts';
import type { ClusterEvent } from './events.ts';
import type { ClusterMetrics } from './metrics/metrics.ts';

/** The fields that the statuses of both engines have. */
export interface EngineStatus {
  readonly healthy: boolean;
  readonly problems: readonly string[];
  readonly reasons: readonly HealthProblem[];
}

export interface EngineHandle<Status extends EngineStatus = EngineStatus> extends AsyncDisposable {
  /** Resolves with the error that has ended this handle, or with null after a clean stop. Never rejects. */
  readonly ended: Promise<ClusterError | null>;
  /** Resolves even while your state machine is blocked. */
  status(): Promise<Status>;
  /** `metadata: false` leaves out the health of the metadata. */
  metrics(options?: { metadata?: boolean }): Promise<ClusterMetrics>;
  /** Changes of the leader and of the health. The iterable ends with the handle. */
  events(options?: { signal?: AbortSignal }): AsyncIterable<ClusterEvent>;
}
