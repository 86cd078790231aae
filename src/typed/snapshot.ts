/**
 * The snapshot of a definition. Format 1 is a record with `[declared fields, state]`. Format 2 adds what is in force.
 */
import type { DeclaredFields } from './added-fields.js';
import { decodeRecord, encodeRecord } from './format.js';
import { FIRST_IN_FORCE, type InForce } from './versions.js';

export interface Snapshot {
  readonly inForce: InForce;
  readonly declared: DeclaredFields;
  /** Null if the log has no command yet, and the definition lacks version 1. */
  readonly state: object | null;
}

export function encodeSnapshot({ inForce, declared, state }: Snapshot): Uint8Array {
  if (inForce.format === 1 && state !== null) return encodeRecord([declared, state], 0, 1);
  return encodeRecord([declared, state, inForce], 0, 2);
}

export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const [declared, state, inForce = FIRST_IN_FORCE] = decodeRecord(bytes).values;
  return { inForce, declared, state } as Snapshot;
}
