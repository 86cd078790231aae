/**
 * The `trace` lines that follow a write through a node and its store: one line for each write at each stage. A tracer
 * exists only at that log level, since it opens every envelope.
 */
import { payloadAt, EntryKind, type EntryRun, type PackedPayloads } from '../raft/entries.ts';
import { lastLogIndex } from '../raft/log.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftState } from '../raft/state.ts';
import { openEnvelope, type Result } from '../state-machine/envelope.ts';
import { uuidOfSession } from '../state-machine/request-id.ts';
import type { Log, LogFields } from './effects.ts';

export class WriteTracer {
  readonly #log: Log;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Skips the payloads that no client wrote. Those of an `EntryRun` are logged with their index. */
  payloads(stage: string, packed: PackedPayloads | EntryRun, fields?: LogFields): void {
    for (let position = 0; position < packed.count; position += 1) {
      const payload = payloadAt(packed, position);
      const envelope = payload[0] === EntryKind.application ? openEnvelope(payload) : null;
      if (envelope === null) continue;
      this.#log('trace', stage, {
        session: uuidOfSession(envelope.session),
        sequence: envelope.sequence,
        ...('firstIndex' in packed && { index: packed.firstIndex + position, term: packed.term }),
        ...fields,
      });
    }
  }

  entries(stage: string, runs: readonly EntryRun[], fields?: LogFields): void {
    for (const run of runs) this.payloads(stage, run, fields);
  }

  /** Call it after the core has stepped a proposal. `firstIndex` was the next free log index before that. */
  proposed({ log, term }: RaftState, payloads: PackedPayloads, firstIndex: number): void {
    if (lastLogIndex(log) < firstIndex) this.payloads('proposal dropped', payloads);
    else this.payloads('entry appended', { ...payloads, firstIndex, term });
  }

  sent(messages: readonly RaftMessage[]): void {
    for (const message of messages) {
      if (message.kind === 'appendEntries') this.entries('entry sent', message.runs, { to: message.to.id });
    }
  }

  /** The index of a repeated write is the one at which it first took effect. */
  resultsSent(results: readonly Result[]): void {
    for (const { session, sequence, index, refusal } of results) {
      this.#log('trace', 'result sent', { session: uuidOfSession(session), sequence, index, refusal });
    }
  }
}
