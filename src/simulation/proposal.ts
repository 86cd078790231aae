/**
 * The entries that simulated clients and controllers propose: the production envelope around a command that begins with
 * two numbers (uint32), the attempt and the operation. A repeated operation is another attempt.
 */
import { must } from '../base/errors/assert.ts';
import { EntryKind } from '../consensus/raft/entries.ts';
import {
  openEnvelope,
  openUnaddressed,
  sealEnvelope,
  sealUnaddressed,
  type Envelope,
} from '../consensus/state-machine/envelope.ts';

const HEAD_BYTES = 8;

export interface Command {
  readonly attempt: number;
  readonly operation: number;
  /** The part that the state machine receives. */
  readonly bytes: Uint8Array;
}

export function writeProposal(envelope: Envelope, command: Command): Uint8Array {
  return sealEnvelope(envelope, writeCommand(command));
}

/** Encodes a controller's command. */
export function writeUnaddressed(command: Command): Uint8Array {
  return sealUnaddressed(writeCommand(command));
}

function writeCommand({ attempt, operation, bytes }: Command): Uint8Array {
  const command = new Uint8Array(HEAD_BYTES + bytes.length);
  const view = new DataView(command.buffer);
  view.setUint32(0, attempt);
  view.setUint32(4, operation);
  command.set(bytes, HEAD_BYTES);
  return command;
}

export function readCommand(command: Uint8Array): Command {
  const view = new DataView(command.buffer, command.byteOffset, command.length);
  return { attempt: view.getUint32(0), operation: view.getUint32(4), bytes: command.subarray(HEAD_BYTES) };
}

/** Returns the attempt. 0 if the payload is not an operation. */
export function readProposal(payload: Uint8Array): number {
  const command = commandIn(payload);
  return command !== null && command.length >= HEAD_BYTES ? readCommand(command).attempt : 0;
}

function commandIn(payload: Uint8Array): Uint8Array | null {
  if (payload[0] !== EntryKind.application) return null;
  const unaddressed = openUnaddressed(payload);
  if (unaddressed !== null) return unaddressed;
  const { opensSession, command } = must(openEnvelope(payload), 'what is proposed is an envelope');
  return opensSession ? null : command;
}
