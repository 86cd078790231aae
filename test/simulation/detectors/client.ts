/**
 * The client's writes while leaders change: uncommitted writes are lost with their leader, answers arrive late,
 * sessions are forgotten, deadlines pass, and calls are aborted. At the end, one leader stays.
 */
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { AbortWatch } from '../../../src/consensus/client/call.ts';
import { Caller } from '../../../src/consensus/client/call-sites.ts';
import { neverSent } from '../../../src/consensus/client/outcomes.ts';
import { UnknownOutcomes } from '../../../src/consensus/client/unknown-outcomes.ts';
import { Proposals } from '../../../src/consensus/client/proposals.ts';
import type { Writer } from '../../../src/consensus/client/write.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import type { HostToEngine } from '../../../src/consensus/engine.ts';
import { payloadBytes, type PackedPayloads } from '../../../src/consensus/raft/entries.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import { toResultRuns } from '../../../src/consensus/state-machine/result-runs.ts';
import type { Result } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState, type ReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { ManualClock } from '../../consensus/client/manual-clock.ts';
import { demand } from './finding.ts';
import { encodeCommand, Recorder } from './recorder.ts';

const STEPS = 150;
const WRITERS = 3;
const LARGE_BYTES = 400_000;
/** The share of large writes: the first in one seed of ten, the second in all others. */
const LARGE_RATES = [0.3, 0.01] as const;
/** Deadlines are in steps. */
const LONGEST_DEADLINE = 40;

/** One call and its outcome. */
interface WriteCall {
  readonly name: string;
  readonly writer: number;
  outcome: { readonly index: number } | ClusterError | null;
  repeated: boolean;
}

/** `stepMs`: how far each step advances the clock that paces the batches. With 0, at most two are in flight. */
export async function write(seed: number, stepMs = 0): Promise<void> {
  const run = new ClientRun(createRandom(seed));
  for (let step = 0; step < STEPS; step += 1) run.step(stepMs);
  run.settleDown();
  await settled();
  run.repeatUnknown();
  run.settleDown();
  await settled();
  run.endAll();
  await settled();
  run.check();
}

/** Resolves once all reactions to earlier events have run. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

class ClientRun {
  readonly #random: Random;
  readonly #largeRate: number;
  readonly #recorder = new Recorder();
  readonly #state: ReplicatedState;
  readonly #calls: WriteCall[] = [];
  readonly #writers: Writer[] = Array.from({ length: WRITERS }, () => ({ nodeId: null, session: null }));
  readonly #aborts: AbortController[] = [];
  readonly #clock = new ManualClock();
  readonly #proposals = new Proposals({
    clock: this.#clock,
    aborts: new AbortWatch(),
    unknownOutcomes: new UnknownOutcomes(),
    leaderId: () => (this.#queue === null ? null : this.#terms),
    neverSent: (cause) => neverSent(cause, null, null),
    scheduleFlush: () => {
      this.#flushWanted = true;
    },
  });
  #flushWanted = false;
  #terms = 0;
  /** Writes that the leader has received and not committed; null without a leader. */
  #queue: PackedPayloads[] | null = null;
  /** Answers on their way to the host. */
  #answers: Result[][] = [];
  #now = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#largeRate = LARGE_RATES[drawChance(random, 0.1) ? 0 : 1];
    this.#state = createReplicatedState(
      this.#recorder,
      { voters: [], learners: [] },
      { sessions: drawInteger(random, 1, 6) },
    );
  }

  step(stepMs: number): void {
    const kind = drawInteger(this.#random, 0, 20);
    if (kind < 6) this.#submit(drawInteger(this.#random, 0, WRITERS));
    else if (kind < 10) this.#flush();
    else if (kind < 14) this.#commit();
    else if (kind < 17) this.#receive();
    else if (kind < 18) this.#changeLeader();
    else if (kind < 19) this.#aborts.pop()?.abort();
    this.#now += 1;
    this.#clock.advance(stepMs);
    this.#proposals.endDue(this.#now);
  }

  /** One leader stays until nothing changes any more. */
  settleDown(): void {
    this.#lead();
    do {
      this.#flush();
      this.#commit();
      this.#receive();
    } while (this.#flushWanted || (this.#queue?.length ?? 0) > 0 || this.#answers.length > 0);
  }

  /** Repeats writes of unknown outcome under the ids in their errors, through another writer. */
  repeatUnknown(): void {
    for (const call of this.#calls) {
      const error = call.outcome;
      if (!(error instanceof ClusterError) || error.code !== 'OutcomeUnknown') continue;
      call.repeated = true;
      this.#propose({ ...call, outcome: null }, { requestId: String(error.details['requestId']), deadline: Infinity });
    }
  }

  endAll(): void {
    for (const call of this.#calls) {
      demand(call.outcome !== null, 'every call settles', () => `${call.name} waits although a leader stayed`);
    }
    this.#proposals.endAll(() => new ClusterError('Stopped', 'the run is over'));
  }

  check(): void {
    const { executed, indexes } = this.#recorder;
    const twice = executed.find((name, place) => executed.indexOf(name) < place);
    demand(twice === undefined, 'exactly once', () => `${twice ?? ''} was executed twice`);
    const last = Array.from({ length: WRITERS }, () => 0);
    for (const { name, writer, outcome, repeated } of this.#calls) {
      const index = indexes.get(name) ?? 0;
      if (outcome instanceof ClusterError) {
        const noEffect = outcome.code !== 'OutcomeUnknown';
        demand(!noEffect || index === 0, 'no effect', () => `${name} ended as ${outcome.code} and was executed`);
      } else {
        demand(
          outcome?.index === index,
          'honest answer',
          () => `${name} was told ${outcome?.index ?? 0}, is at ${index}`,
        );
      }
      if (index === 0 || repeated) continue;
      demand(index > (last[writer] ?? 0), 'call order', () => `${name} overtook an earlier call of its writer`);
      last[writer] = index;
    }
  }

  #submit(writer: number): void {
    const deadline = drawChance(this.#random, 0.4)
      ? this.#now + drawInteger(this.#random, 1, LONGEST_DEADLINE)
      : Number.POSITIVE_INFINITY;
    const call = { name: `write-${this.#calls.length}`, writer, outcome: null, repeated: false };
    this.#calls.push(call);
    this.#propose(call, { requestId: undefined, deadline });
  }

  #propose(call: WriteCall, terms: { readonly requestId: string | undefined; readonly deadline: number }): void {
    const paddingBytes = drawChance(this.#random, this.#largeRate) ? LARGE_BYTES : 0;
    const bytes = encodeCommand(call.name, paddingBytes);
    const abort = new AbortController();
    if (drawChance(this.#random, 0.3)) this.#aborts.push(abort);
    const writer = this.#writers[call.writer] as Writer;
    const command = { bytes, fingerprint: call.name.length };
    const form = (index: number): unknown => ({ index });
    const caller = new Caller();
    this.#proposals.submit(writer, command, { ...terms, calledAtMs: 0, signal: abort.signal }, { form, caller });
    caller.promise.then(
      (value) => (call.outcome = value as { index: number }),
      (error: unknown) => (call.outcome = error as ClusterError),
    );
  }

  #flush(): void {
    if (!this.#flushWanted) return;
    this.#flushWanted = false;
    this.#proposals.flush();
  }

  /** Commits the next message of the leader's queue. */
  #commit(): void {
    const payloads = this.#queue?.shift();
    if (payloads === undefined) return;
    const run = { firstIndex: this.#state.appliedIndex + 1, term: this.#terms, ...payloads };
    this.#answers.push(this.#state.applyRuns([run]));
  }

  #receive(): void {
    const answers = this.#answers.shift();
    if (answers !== undefined) this.#proposals.answered(toResultRuns(answers));
  }

  /** The rest of the leader's queue is lost, and so are its last answers. */
  #changeLeader(): void {
    for (let count = drawInteger(this.#random, 0, 3); count > 0; count -= 1) this.#commit();
    this.#answers.length = Math.min(this.#answers.length, drawInteger(this.#random, 0, 3));
    this.#queue = null;
    if (drawChance(this.#random, 0.5)) this.#proposals.retarget(null);
    else this.#lead();
  }

  #lead(): void {
    this.#terms += 1;
    const queue: PackedPayloads[] = [];
    this.#queue = queue;
    this.#proposals.retarget({
      nodeId: this.#terms,
      admission: 1,
      post: (message: HostToEngine) => {
        if (message.kind !== 'propose') return;
        const { payloads } = message;
        demand(
          payloads.count === 1 || payloadBytes(payloads) <= clientLimits.maxBatchBytes,
          'bounded message',
          () => `${payloads.count} writes of ${payloadBytes(payloads)} bytes together`,
        );
        queue.push(payloads);
      },
    });
  }
}
