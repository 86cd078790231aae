/** The messages between the registry's thread and the host. */
import type { MessagePort } from 'node:worker_threads';
import type { AskRegistry } from './codec.ts';
import type { RegistryCall, RegistryDisturbance } from './faults.ts';
import type { Listening } from './http.ts';
import type { Change, Fields } from './records.ts';
import type { RegistryFinding } from './call.ts';
import type { Unresolved } from './formats/format.ts';

export interface RegistryConfig extends Listening {
  /** 0 picks any free port. */
  readonly port: number;
  /** How long a change may take. */
  readonly timeoutMs: number;
  /** False: what Confluent's registry would refuse is posted to the port `findings`. */
  readonly strict: boolean;
  readonly validateNewSchemas: boolean;
}

/** What the registry posts to the port `findings`. */
export type RegistryNotice =
  | { readonly kind: 'finding'; readonly finding: RegistryFinding }
  | { readonly kind: 'changed' }
  | { readonly kind: 'lookup'; readonly at: number }
  | { readonly kind: 'firedFirst'; readonly fault: number; readonly call: RegistryCall };

/** A request to the REST API. A refusal has a status of 400 or more, and a `code` and a `message` in its body. */
export type SendToRegistry = (
  method: string,
  path: string,
  body?: Fields,
) => Promise<{ readonly status: number; readonly body: unknown; readonly unresolved?: Unresolved | undefined }>;

export interface RegistryControl {
  /** Sets the port to a new incarnation of a broker. */
  attachBroker(id: number, port: MessagePort): void;
  /** Creates and reads the topic. Resolves with the reason if that fails, and otherwise with null. */
  open(timeoutMs: number): Promise<string | null>;
  /** The records that would recreate the current subjects and settings. */
  describe(): Promise<Change[]>;
  /** Until the next `open` has succeeded, a new topic begins with these records. */
  expectReset(baseline: readonly Change[]): void;
  /** Resolves with the port, or with the system's code of the error. */
  listen(): Promise<number | string>;
  /** These faults replace the earlier ones. They hit only requests over HTTP. */
  disturb(faults: readonly RegistryDisturbance[]): void;
  /** Closes the connections of the requests that faults delay, so that none takes effect in the next test. */
  dropDelayed(): void;
  readonly get: AskRegistry;
  readonly send: SendToRegistry;
  stop(): void;
}
