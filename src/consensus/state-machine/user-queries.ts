/** Tells a user's queries from the reads that Conclave makes for itself, such as that of the version in force. */
import type { ReadBatch } from '../engine.ts';
import { unpackReads } from './packed-reads.ts';
import type { DefinedMachine } from './state-machine.ts';

/** `definition`: undefined for a state machine with bytes, and for the metadata, whose requests are no bytes. */
export function hasUserQuery(batch: ReadBatch, definition: DefinedMachine | undefined): boolean {
  return unpackReads(batch).requests.some((request) => {
    // A watch wraps its query in an object, and so does the host's read of the timers.
    const { watch, request: query = request } = Object(request) as { watch?: string; request?: unknown };
    // A definition's built-in queries have no name.
    return watch !== 'timer' && query instanceof Uint8Array && definition?.commandIn(query) !== null;
  });
}
