/**
 * The layer that executes each command once, on a random log that contains writes repeatedly: sent again by their
 * session, by another session under the same request id, or after their session was forgotten. One replica applies
 * entry by entry, and another in batches and through snapshots.
 */
import { isDeepStrictEqual } from 'node:util';
import { must } from '../../../src/base/errors/assert.ts';
import { packPayloads, type EntryRun } from '../../../src/consensus/raft/entries.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { sealEnvelope, sealOpening, type Result } from '../../../src/consensus/state-machine/envelope.ts';
import {
  createReplicatedState,
  type CapturedReplicatedState,
  type ReplicatedState,
} from '../../../src/consensus/state-machine/exactly-once.ts';
import { demand } from './finding.ts';
import { encodeCommand, Recorder } from './recorder.ts';

const ENTRIES = 120;
const LARGEST_BATCH = 10;
const nobody = { voters: [], learners: [] };

interface Writing {
  readonly id: string;
  next: number;
  lowest: number;
}

interface LogEntry {
  readonly payload: Uint8Array;
  /** The write that it is or repeats; null where it opens a session. */
  readonly operation: string | null;
  /** The first occurrence in the log, in a known session. */
  readonly isFirst: boolean;
}

export function repeatWrites(seed: number): void {
  const random = createRandom(seed);
  const forgets = drawChance(random, 0.5);
  const log = drawLog(random, forgets);
  const bounds = forgets ? ([2, 12] as const) : ([log.length, 2 * log.length] as const);
  const recorder = new Recorder();
  const single = createReplicatedState(recorder, nobody, { sessions: bounds[0], results: bounds[1] });
  const answers = new Map<string, Result>();
  const given: Result[] = [];
  log.forEach((entry, position) => {
    const [answer] = single.applyRuns([runOf(position + 1, [entry])]);
    if (answer === undefined) return;
    checkAnswer(entry, answer, { answers, forgets });
    demandOnce(recorder.executed);
    given.push(answer);
  });
  const other = applyInBatches(log, random, { bounds, given });
  demand(other.digest() === single.digest(), 'equal states', () => 'batches and snapshots give another state');
}

/** `forgets`: the log has more sessions and answers than are remembered. */
function drawLog(random: Random, forgets: boolean): LogEntry[] {
  const log: LogEntry[] = [];
  const sessions: Writing[] = [];
  for (let count = 0; log.length < ENTRIES; count += 1) {
    if (sessions.length === 0 || drawChance(random, forgets ? 0.1 : 0.03)) {
      const id = String.fromCharCode(65 + sessions.length).repeat(16);
      sessions.push({ id, next: 1, lowest: 1 });
      log.push({ payload: sealOpening(id, log.length), operation: null, isFirst: true });
      continue;
    }
    const repeated = log[drawInteger(random, 0, log.length)];
    if (drawChance(random, 0.35) && repeated !== undefined) log.push({ ...repeated, isFirst: false });
    else log.push(drawWrite(random, must(sessions[drawInteger(random, 0, sessions.length)], 'session'), count));
  }
  return log;
}

/** Often draws a write with a user's own id, which several sessions may use for the same operation. */
function drawWrite(random: Random, session: Writing, count: number): LogEntry {
  const requestId = drawChance(random, 0.3) ? `id-${drawInteger(random, 0, 12)}` : undefined;
  const operation = requestId ?? `write-${count}`;
  if (drawChance(random, 0.2)) session.lowest = drawInteger(random, session.lowest, session.next + 1);
  const sequence = session.next;
  session.next += 1;
  const place = { session: session.id, sequence, lowestUnanswered: session.lowest, fingerprint: operation.length };
  const envelope = requestId === undefined ? place : { ...place, requestId };
  const payload = sealEnvelope(envelope, encodeCommand(operation));
  return { payload, operation, isFirst: true };
}

interface Described {
  /** The first answer to each operation. */
  readonly answers: Map<string, Result>;
  readonly forgets: boolean;
}

function checkAnswer({ operation, isFirst }: LogEntry, answer: Result, { answers, forgets }: Described): void {
  if (operation === null) return;
  const { index, refusal } = answer;
  demand(
    refusal === undefined || forgets || !isFirst,
    'first write',
    () => `${operation}, in a session that is known: ${refusal ?? ''}`,
  );
  if (refusal !== undefined) return;
  const first = answers.get(operation);
  if (first === undefined) answers.set(operation, answer);
  else {
    demand(
      first.index === index && isDeepStrictEqual(first.result, answer.result),
      'same answer again',
      () => `${operation}: first at ${first.index}, now at ${index}`,
    );
  }
}

function demandOnce(executed: readonly string[]): void {
  const twice = executed.find((name, place) => executed.indexOf(name) < place);
  demand(twice === undefined, 'exactly once', () => `${twice ?? ''} was executed twice`);
}

interface Expected {
  /** The limits for sessions and for answers. */
  readonly bounds: readonly [number, number];
  /** The answers of the other replica, one for each entry. */
  readonly given: readonly Result[];
}

function applyInBatches(log: readonly LogEntry[], random: Random, { bounds, given }: Expected): ReplicatedState {
  let recorder = new Recorder();
  let state = createReplicatedState(recorder, nobody, { sessions: bounds[0], results: bounds[1] });
  let captured: Captured | null = null;
  for (let start = 0; start < log.length;) {
    const size = drawInteger(random, 1, LARGEST_BATCH);
    const answers = state.applyRuns([runOf(start + 1, log.slice(start, start + size))]);
    const same = isDeepStrictEqual(answers, given.slice(start, start + size));
    demand(same, 'same answers everywhere', () => `to entries from ${start + 1} on`);
    demandOnce(recorder.executed);
    start = Math.min(log.length, start + size);
    if (captured !== null) demandFrozen(captured);
    captured = null;
    if (drawChance(random, 0.4)) continue;
    captured = capture(state, start);
    if (drawChance(random, 0.5)) continue;
    recorder = new Recorder();
    state = createReplicatedState(recorder, nobody, { sessions: bounds[0], results: bounds[1] });
    const restored = state.restore(captured.bytes, captured.capture.description);
    demand(restored, 'equal states', () => `no snapshot at ${start}`);
  }
  return state;
}

interface Captured {
  readonly capture: CapturedReplicatedState;
  readonly bytes: Uint8Array;
}

function capture(state: ReplicatedState, index: number): Captured {
  const taken = state.capture();
  const { description } = taken;
  demand(
    description.index === index && description.term === index && description.configuration === nobody,
    'what a snapshot says of itself',
    () => `index ${description.index}, term ${description.term} after entry ${index} of term ${index}`,
  );
  return { capture: taken, bytes: joinBytes(taken.serialize()) };
}

/** Writes continue while a snapshot is written, and must not change it. */
function demandFrozen({ capture: taken, bytes }: Captured): void {
  demand(
    Buffer.from(bytes).equals(joinBytes(taken.serialize())),
    'frozen snapshot',
    () => `the one at ${taken.description.index} changes with later entries`,
  );
}

/** The term is the index of the last entry, so that all terms differ. */
function runOf(firstIndex: number, entries: readonly LogEntry[]): EntryRun {
  const payloads = packPayloads(entries.map(({ payload }) => payload));
  return { firstIndex, term: firstIndex + entries.length - 1, ...payloads };
}
