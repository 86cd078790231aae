/** Reads the payload of a log entry as plain data. */
import { decodeOperation } from '../metadata/operation-codec.ts';
import { unpackConfiguration } from '../consensus/raft/configuration.ts';
import { EntryKind } from '../consensus/raft/entries.ts';
import { openEnvelope, openRules, openUnaddressed } from '../consensus/state-machine/envelope.ts';
import { generatedRequestId, uuidOfSession } from '../consensus/state-machine/request-id.ts';

export interface EntryContent {
  kind: 'noOp' | 'configuration' | 'rules' | 'openSession' | 'write';
  /** For a configuration: the ids of the members. */
  voters?: number[];
  learners?: number[];
  /** The version of the metadata's rules that applies from here on. */
  rules?: number;
  /** A UUID, for entries that a client wrote or that open a session. Writes of the controller have none. */
  session?: string;
  /** For a client's write: the user's own request id, or the generated one. */
  requestId?: string;
  /** For a write: the `Operation`, or other bytes as base64. */
  operation?: unknown;
  bytes?: string;
}

export function contentOf(payload: Uint8Array): EntryContent {
  if (payload[0] === EntryKind.noOp) return { kind: 'noOp' };
  if (payload[0] === EntryKind.configuration) {
    const { voters, learners } = unpackConfiguration(payload);
    return { kind: 'configuration', voters: voters.map(({ id }) => id), learners: learners.map(({ id }) => id) };
  }
  const rules = openRules(payload);
  if (rules !== null) return { kind: 'rules', rules };
  const unaddressed = openUnaddressed(payload);
  if (unaddressed !== null) return { kind: 'write', ...commandOf(unaddressed) };
  const envelope = openEnvelope(payload);
  if (envelope === null) return { kind: 'write', ...bytesOf(payload) };
  const { session, sequence, requestId, opensSession, command } = envelope;
  const uuid = uuidOfSession(session);
  if (opensSession) return { kind: 'openSession', session: uuid };
  return {
    kind: 'write',
    session: uuid,
    requestId: requestId ?? generatedRequestId({ session, sequence }),
    ...commandOf(command),
  };
}

function commandOf(command: Uint8Array): { operation: unknown } | { bytes: string } {
  const operation = decodeOperation(command);
  // The command belongs to a user's own state machine.
  return typeof operation === 'object' ? { operation } : bytesOf(command);
}

function bytesOf(command: Uint8Array): { bytes: string } {
  return { bytes: Buffer.from(command).toString('base64') };
}
