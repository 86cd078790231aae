/** What every file of routes receives. Types only. */
import type { Cluster, MetadataStore } from '../index.ts';
import type { ServiceLimits } from './limits.ts';
import type { CallMetrics } from './results/call-metrics.ts';
import type { Served, TestTrace } from './served.ts';

type Lend = (wanted: Readonly<Record<string, unknown>>, returned: AbortSignal, borrower: string) => Promise<object>;

/**
 * Wraps a reset. It may skip a reset that would change nothing, unless `addsParts` says that `reset` also does more.
 */
export type AroundReset = (reset: () => Promise<void>, addsParts?: boolean) => Promise<void>;

/** Additional options from the commands that serve launchers. */
export interface Lending {
  /** Resolves with the addresses of a cluster that is the caller's until `returned`. Only `run` and `drill` lend. */
  lend?: Lend;
  /** Called at the beginning and the end of each test. Only `run` and `drill` track tests. */
  markTest?: (name: string, hasEnded: boolean) => Promise<void>;
  /** Called for each reset that a client requests, and performs it. */
  aroundReset?: AroundReset;
  /** The service does not keep its process alive. */
  isUnrefed?: boolean;
  /** Supplied by the command, which knows the secrets that a trace must hide. */
  traceTest: (cluster: Cluster) => Promise<TestTrace>;
}

/** What applications need beyond the operator's access. */
export interface ApplicationOptions {
  /** Opens only `/v1/calls`. Without `token`, it has no effect. */
  callToken?: string | undefined;
  /** Further names that the Host header may have, in the form of a URL's `hostname`. */
  allowedHosts?: readonly string[] | undefined;
  /** Replaces the limits `callBodyBytes` and `checkedCallBodyBytes`. */
  maxCallBytes?: number | undefined;
}

export interface ServiceOptions extends Partial<Lending>, ApplicationOptions {
  host: string;
  /** 0: any free port. */
  port: number;
  /** Null: no token is needed. Allowed only for addresses that other machines cannot reach. */
  token: string | null;
  readOnly: boolean;
  /** True for `serve()`: a program has started the cluster and makes its own calls, and there are no flags. */
  isInProgram?: boolean;
  /** The version of the package. */
  version: string;
}

export interface CommonParts {
  readonly served: Served;
  readonly options: ServiceOptions;
  readonly limits: ServiceLimits;
  /** On a clock that never goes back. */
  readonly startedAtMs: number;
  /** It aborts when the service begins to stop. */
  readonly stopping: AbortSignal;
  /** Only with a user's definition. */
  readonly callMetrics?: CallMetrics;
}

/** For the routes that need Kafka's metadata. */
export interface Parts extends CommonParts {
  readonly store: MetadataStore;
}
