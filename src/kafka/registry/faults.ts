/** The faults that a test has given to the registry, and which of them hits a request. */
import { takeHit, type FaultCounts } from '../../base/collections/fault-counts.ts';
import { fits } from '../../base/text/wildcards.ts';

/** See `RegistryFault`. A selector that is null selects all. */
export interface RegistryDisturbance {
  readonly id: number;
  readonly method: string | null;
  readonly path: string | null;
  readonly delayMs: number;
  readonly status: number | null;
  readonly disconnects: boolean;
  readonly durationMs: number | null;
  /** The host shares this memory. */
  readonly counts: FaultCounts;
}

/** A request of a client to the schema registry. */
export interface RegistryCall {
  /** When the request arrived, in milliseconds since the Unix epoch. */
  readonly at: number;
  readonly method: string;
  /** The path without the query string. */
  readonly path: string;
}

/** The paths by which a consumer gets the schema of a message, also within a context. */
export const LOOKUPS = { method: 'GET', path: '*/schemas/*ids/*' } as const;

export function isSelected(
  { method, path }: Pick<RegistryDisturbance, 'method' | 'path'>,
  call: RegistryCall,
): boolean {
  return (method ?? call.method) === call.method && fits(path ?? '*', call.path);
}

/** The oldest fault that matches the request applies. */
export function takeFault(
  faults: readonly RegistryDisturbance[],
  call: RegistryCall,
): { readonly fault: RegistryDisturbance; readonly isFirst: boolean } | null {
  for (const fault of faults) {
    const hit = isSelected(fault, call) ? takeHit(fault.counts, call.at, fault.durationMs) : null;
    if (hit !== null) return { fault, isFirst: hit === 1 };
  }
  return null;
}
