/** What `connect()` takes and returns. Types only. */
import type { CallOptions, ReadOptions } from '../consensus/client/options.ts';
import type { StateMachineClient, StateMachineDefinition, StateMachineWatcher } from '../definitions/definition.ts';
import type { MetadataStore } from '../metadata/store/metadata-store.ts';

export interface RemoteOptions {
  /** The service's token, or its call token, which opens only a definition's calls. */
  token?: string | undefined;
  /** For `connect()` itself, and for calls without their own. Default: 30,000, which outlasts a restart. */
  timeoutMs?: number | undefined;
  /** For `https:` URLs, in PEM. Without `ca`, the certificate must come from an authority that Node trusts. */
  tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string } | undefined;
}

/** What `startCluster()`, `connectStateMachine()` and `connect()` all return, for code that takes any of them. */
export interface CallableCluster {
  /** Returns an object with one method for each command and query of the definition. */
  client<Definition extends StateMachineDefinition>(
    definition: Definition,
    options?: CallOptions & ReadOptions,
  ): StateMachineClient<Definition>;
  /** Has one method for each query, which yields the present result, and then every one that differs. */
  watch<Definition extends StateMachineDefinition>(
    definition: Definition,
    options?: { signal?: AbortSignal },
  ): StateMachineWatcher<Definition>;
}

export type RemoteStore = Omit<MetadataStore, 'view'>;

export interface RemoteCluster extends CallableCluster, AsyncDisposable {
  /** Kafka's metadata, if the service has no state machine of your own. */
  store(): RemoteStore;
  /** Ends pending calls and watches, as the stop of a cluster does. The service continues. */
  close(): Promise<void>;
}
