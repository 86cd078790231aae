/**
 * Runs the second test of a plan after the first, and alone, and compares its results. Every difference that is excused
 * here is listed in `isolation.md` or `messages.md` of `src/docs/reference`.
 */
import type { MetadataBaseline } from '../../src/metadata/baseline.ts';
import { exactnessOf, type Action, type Plan } from './plan.ts';
import { Service } from './service.ts';
import { startShareGroupAtEarliest } from './settings.ts';
import { BEAT_MS, COPY, type OnStage, type Stage } from './stage.ts';
import { Steps } from './steps.ts';

export interface Difference {
  /** Names the result. It stays the same while a plan shrinks. */
  readonly what: string;
  readonly afterFirst: string;
  readonly alone: string;
}

/** By name, in the order in which the test got them. */
type Results = Map<string, string>;

/** After these, a client may repeat a message, and notices something. */
const FAULTS: ReadonlySet<Action['kind']> = new Set(['kill', 'bounce', 'evict', 'disturb', 'moveLeader']);
/** Readers need time to learn of these, and lose what they have not read before. */
const RESHAPING: ReadonlySet<Action['kind']> = new Set(['create', 'recreate', 'delete', 'grow', 'empty', 'age']);
const FAILS = 'fails with ';

export async function check(onStage: OnStage, plan: Plan): Promise<Difference | null> {
  const { results, kept } = await runAfterFirst(onStage, plan);
  const alone = await onScenario(onStage, plan, async (scenario) => {
    await scenario.setUp(kept);
    return scenario.runSecond();
  });
  for (const what of new Set([...results.keys(), ...alone.keys()])) {
    const afterFirst = results.get(what) ?? 'nothing';
    const expected = alone.get(what) ?? 'nothing';
    // Clients must keep working, so the same failure in both runs is no excuse.
    const isBroken = /^(send|transact|handover|wait)/.test(what) && afterFirst.startsWith(FAILS);
    if (afterFirst !== expected || isBroken) return { what, afterFirst, alone: expected };
  }
  return null;
}

export function runAfterFirst(onStage: OnStage, plan: Plan) {
  return onScenario(onStage, plan, async (scenario) => {
    await scenario.setUp(new Map());
    const failure = await scenario.runFirst();
    if (failure !== null) return { results: new Map([[plan.between, failure]]), kept: new Map<string, number>() };
    const kept = await scenario.findKeptPartitions();
    return { results: await scenario.runSecond(), kept };
  });
}

function onScenario<Result>(onStage: OnStage, plan: Plan, work: (scenario: Scenario) => Promise<Result>) {
  return onStage(plan, (stage) => {
    const service = new Service();
    return work(new Scenario(stage, plan, service)).finally(() => service.close());
  });
}

/** One run of a plan. */
class Scenario {
  readonly #stage: Stage;
  readonly #plan: Plan;
  readonly #service: Service;
  readonly #steps: Steps;
  readonly #results: Results = new Map();
  readonly #hasFaults: boolean;
  /** The copies that the service may still write of messages that it had when the first test ended. */
  #lateCopies = new Set<string>();

  constructor(stage: Stage, plan: Plan, service: Service) {
    this.#stage = stage;
    this.#plan = plan;
    this.#service = service;
    this.#steps = new Steps(stage, plan, service);
    this.#hasFaults = plan.second.some(({ kind }) => FAULTS.has(kind));
  }

  /** `kept`: see `findKeptPartitions`. */
  async setUp(kept: ReadonlyMap<string, number>) {
    const { partitions, setUp, readers } = this.#plan;
    const { cluster } = this.#stage;
    for (const [topic, count] of Object.entries(partitions)) await this.#steps.create(topic, count);
    for (const step of setUp) await outcomeOf(this.#steps.perform(step));
    if (readers.some(({ name, startsAt }) => name === 'worker' && startsAt === 'earliest'))
      await startShareGroupAtEarliest(this.#stage);
    await cluster.setBaseline();
    for (const [topic, count] of kept)
      await (topic in partitions ? cluster.store().addPartitions(topic, count) : this.#steps.create(topic, count));
    await this.#service.connect(this.#stage, this.#plan);
  }

  /** Returns how a clear or a reset has failed. The other steps may fail. */
  async runFirst(): Promise<string | null> {
    for (const step of [...this.#plan.first, { kind: 'isolate' } as const]) {
      const outcome = await outcomeOf(this.#steps.perform(step));
      if (step.kind === 'isolate' && outcome !== 'ok') return outcome;
    }
    const copier = this.#service.readers.get('copier');
    const inHand = this.#steps.hasLeftWork ? (copier?.values ?? []) : [];
    this.#lateCopies = new Set(inHand.map((value) => COPY + value));
    return null;
  }

  /** A clear keeps a topic in use, and its added partitions. The test that runs alone is given the same. */
  async findKeptPartitions() {
    const { between, partitions, readers } = this.#plan;
    const used = new Set<string>([...this.#steps.written, ...readers.map(({ topic }) => topic)]);
    if (this.#service.readers.has('copier')) used.add('output');
    const inBaseline = new Map(Object.entries(partitions));
    const topics = between === 'clear' ? await this.#stage.cluster.store().listTopics() : [];
    const kept = topics.filter(
      ({ name, numPartitions }) => used.has(name) && numPartitions > (inBaseline.get(name) ?? 0),
    );
    return new Map(kept.map(({ name, numPartitions }) => [name, numPartitions]));
  }

  async runSecond(): Promise<Results> {
    const { second, handover } = this.#plan;
    for (const seen of this.#service.readers.values()) seen.forget();
    await this.#noteMetadata('at the start');
    await this.#noteGroups();
    this.#service.release();
    this.#note('handover', await outcomeOf(this.#steps.perform(handover)));
    for (const step of second) await this.#take(step);
    this.#steps.endFaults();
    await this.#rest();
    await this.#wait('idle', 'at the end');
    await this.#noteMetadata('at the end');
    await this.#noteMessages();
    return this.#results;
  }

  /** The service comes to rest after each step, so that no result depends on a race. */
  async #take(step: Plan['second'][number]) {
    const reshapes = RESHAPING.has(step.kind);
    if (reshapes) await this.#rest();
    this.#note(`${step.kind} ${step.number}`, await outcomeOf(this.#steps.perform(step)));
    if (reshapes) await this.#rest();
    await this.#wait(step.kind === 'send' ? step.wait : 'idle', `after ${step.number}`);
  }

  async #rest() {
    if (this.#service.readers.size > 0) await this.#stage.network.sleep(3 * BEAT_MS);
  }

  /** Notes what the copier has done by the time that the wait ends. */
  async #wait(kind: 'group' | 'idle', when: string) {
    const { cluster, patienceMs: timeoutMs } = this.#stage;
    const copier = this.#service.readers.get('copier');
    const waiting =
      kind === 'group' && copier
        ? cluster.waitForGroup('copier', { timeoutMs })
        : cluster.waitForIdle({ timeoutMs, ...exactnessOf(this.#plan) });
    this.#note(`wait ${when}`, await outcomeOf(waiting));
    const notAwaited = kind === 'group' ? listUncommitted(this.#plan) : [];
    const copies = copier?.copies.filter((value) => !notAwaited.includes(value)).map((value) => COPY + value);
    if (copies) this.#note(`copied ${when}`, this.#listed(copies));
  }

  async #noteMetadata(when: string) {
    const { cluster, registry } = this.#stage;
    const store = cluster.store();
    const { topics, partitions } = await store.metadata();
    const inBaseline = new Map(Object.entries(this.#plan.partitions));
    for (const { name, numPartitions, config } of Object.values(topics).filter((each) => each.name !== '_schemas')) {
      this.#note(`partitions of ${name} ${when}`, numPartitions);
      for (const [key, value] of Object.entries(config)) this.#note(`${key} of ${name} ${when}`, value);
    }
    // The cluster chooses the places of other partitions, and leaders after a fault.
    for (const { topic, partition, replicas, leader, isr } of when === 'at the start' ? Object.values(partitions) : [])
      if (partition < (inBaseline.get(topic) ?? 0))
        this.#note(`place of ${topic} ${partition}`, { replicas, leader, inSync: isr.length });
    const { settings } = (await store.query({ type: 'baseline' })).value as MetadataBaseline;
    for (const { kind, name, values } of settings) this.#note(`${kind} ${name} ${when}`, Object.entries(values).sort());
    this.#note(
      `brokers ${when}`,
      (await store.listBrokers()).filter(({ status }) => status === 'alive').map(({ id }) => id),
    );
    if (registry !== null) this.#note(`schemas ${when}`, await registry.list());
  }

  async #noteGroups() {
    // The manual: a client that closes while its broker dies counts as connected for one more test.
    const hasDied = this.#plan.first.some(({ kind }) => ['kill', 'bounce', 'loseData'].includes(kind));
    for (const { groupId, members, lag, waiting, offsets } of await this.#stage.cluster.consumerGroups()) {
      if (hasDied && members === 0 && this.#plan.between === 'clear') continue;
      this.#note(`members of group ${groupId}`, members);
      this.#note(
        `lag of group ${groupId}`,
        this.#lateCopies.size > 0 && groupId !== 'copier' ? 0 : (lag ?? 0) + (waiting ?? 0),
      );
      const beyond = offsets.filter(({ offset, endOffset }) => offset > (endOffset ?? offset));
      this.#note(
        `offsets of group ${groupId} beyond the end`,
        beyond.map(({ topic, partition }) => `${topic} ${partition}`),
      );
    }
  }

  async #noteMessages() {
    const { cluster, patienceMs: timeoutMs } = this.#stage;
    const { between, first, second } = this.#plan;
    for (const { name } of (await cluster.store().listTopics()).filter((each) => each.name !== '_schemas')) {
      const reading = cluster.topic(name).messages({ timeoutMs });
      const values = reading.then((messages) => this.#listed(messages.map(({ value }) => String(value))));
      this.#note(`messages in ${name}`, await values.catch(describeFailure));
    }
    // A reader notices a reset, a fault of this test, and that a test has changed its topic or lost its messages.
    const isCalm =
      between === 'clear' &&
      !this.#hasFaults &&
      ![...first, ...second].some(({ kind }) => RESHAPING.has(kind) || kind === 'loseData');
    for (const [name, { values, notices }] of this.#service.readers) {
      this.#note(`received by the ${name}`, this.#listed(values));
      if (isCalm) this.#note(`noticed by the ${name}`, [...new Set(notices)].sort());
    }
  }

  #listed(values: readonly string[]) {
    const own = values.filter((value) => !this.#lateCopies.has(value));
    return (this.#hasFaults ? [...new Set(own)] : own).sort();
  }

  #note(what: string, value: unknown) {
    this.#results.set(what, typeof value === 'string' ? value : JSON.stringify(value));
  }
}

/** The manual: `waitForGroup()` does not wait for the messages of aborted or open transactions. */
function listUncommitted({ handover, second }: Plan): string[] {
  return [handover, ...second].flatMap((step) => {
    if (step.kind === 'transact') return step.end === 'commit' ? [] : step.values;
    return step.kind === 'abandon' ? step.values : [];
  });
}

function outcomeOf(work: Promise<unknown>): Promise<string> {
  return work.then(() => 'ok', describeFailure);
}

/** An error without a code is a bug of the judge or of the cluster. */
function describeFailure(error: unknown): string {
  const { code, type, message } = error as { code?: string | number; type?: string; message: string };
  if (code === undefined && !(error as Error).name.startsWith('KafkaJS')) throw error;
  return FAILS + (code === 'Timeout' || code === undefined ? message : (type ?? String(code)));
}
