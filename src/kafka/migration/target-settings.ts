/**
 * The settings of one topic in the target before, during and after the copy. A message may be older than a setting
 * that forbids it, so a limit that the target enforces is lifted until the messages are there.
 */
import { must } from '../../base/errors/assert.ts';
import { KafkaError, type KafkaClient } from '../client/client.ts';
import { splitSettings } from './later-settings.ts';
import { alterSettings, hasCompaction, readSettings, type Settings, type Topic, type TopicSettings } from './topics.ts';

type Changes = ReadonlyMap<string, string | null>;

/**
 * The values of lifted limits. No user would choose them, so the next run can recognise and remove those that an
 * interrupted run has left.
 */
const LIFTED_LONG = '9007199254740881';
const LIFTED_INT = '1073741789';
const isLifted = (value: string): boolean => value === LIFTED_LONG || value === LIFTED_INT;

const POLICY = 'cleanup.policy';
const TIMESTAMP_TYPE = 'message.timestamp.type';
const RETENTION = ['retention.ms', 'retention.bytes'];

/** What may help against each error. The changes are tried one by one, since no release of Kafka knows all of them. */
const REMEDIES: Readonly<Record<string, readonly Readonly<Record<string, string>>[]>> = {
  MESSAGE_TOO_LARGE: [{ 'max.message.bytes': LIFTED_INT }],
  RECORD_LIST_TOO_LARGE: [{ 'segment.bytes': LIFTED_INT }],
  INVALID_TIMESTAMP: ['before', 'after', 'difference'].map((side) => ({
    [`message.timestamp.${side}.max.ms`]: LIFTED_LONG,
  })),
  INVALID_RECORD: [
    { [POLICY]: 'delete', 'retention.ms': LIFTED_LONG, 'retention.bytes': LIFTED_LONG },
    { 'max.decompressed.message.bytes': LIFTED_INT },
  ],
};

export class TargetSettings {
  readonly #target: KafkaClient;
  readonly #topic: Topic;
  readonly #brokers: readonly number[];
  readonly #wanted: Map<string, string>;
  /** The topic's own settings in the target. */
  #present = new Map<string, string>();
  readonly #remedies = new Map<string, Promise<boolean>>();

  constructor(target: KafkaClient, brokers: readonly number[], topic: Topic, wanted: Settings) {
    this.#target = target;
    this.#brokers = brokers;
    this.#topic = topic;
    this.#wanted = new Map(wanted);
  }

  /** Sets what the topic needs before its messages. Returns a remark for each default of the source that it sets. */
  async prepare(source: TopicSettings, target: TopicSettings): Promise<string[]> {
    this.#present = new Map(target.own);
    const remarks: string[] = [];
    for (const [name, value] of source.effective) {
      const theirs = target.effective.get(name) ?? value;
      if (source.own.has(name) || !losesMore(name, value, theirs)) continue;
      this.#wanted.set(name, value);
      remarks.push(`topic ${this.#topic.name} gets the source's default ${name}=${value} instead of ${theirs}`);
    }
    const { early, late } = splitSettings(this.#wanted);
    const changes = new Map<string, string | null>(early);
    for (const name of late.keys()) changes.set(name, name === TIMESTAMP_TYPE ? 'CreateTime' : null);
    await this.#demand(changes);
    return remarks;
  }

  /** Lifts the limits that cause this error of Kafka. False: none could be lifted. */
  lift(code: string): Promise<boolean> {
    return this.#remedies.getOrInsertComputed(code, () => this.#tryRemedies(code));
  }

  /** Gives the topic its final settings. Returns a remark if they endanger copied messages. */
  async finish(): Promise<string[]> {
    const wasUncompacted = hasCompaction(this.#wanted) && !hasCompaction(this.#present);
    const lifted = [...this.#present].filter(([, value]) => isLifted(value)).map(([name]) => [name, null] as const);
    await this.#demand(new Map<string, string | null>([...lifted, ...this.#wanted]));
    const remark = `topic ${this.#topic.name} is compacted, so the target will delete its messages without a key`;
    return wasUncompacted ? [remark] : [];
  }

  async #tryRemedies(code: string): Promise<boolean> {
    // A value that only the target has stays, since a run after an interruption could not restore it.
    const canRestore = (name: string): boolean =>
      this.#wanted.has(name) || isLifted(this.#present.get(name) ?? LIFTED_INT);
    let isChanged = false;
    for (const remedy of REMEDIES[code] ?? []) {
      if (!Object.keys(remedy).every(canRestore) || (POLICY in remedy && !hasCompaction(this.#wanted))) continue;
      if ((await this.#change(new Map(Object.entries(remedy)))) === null) isChanged = true;
    }
    return isChanged;
  }

  async #demand(changes: Changes): Promise<void> {
    const error = await this.#change(changes);
    if (error !== null) throw error;
  }

  async #change(all: Changes): Promise<KafkaError | null> {
    const changes = new Map([...all].filter(([name, value]) => (this.#present.get(name) ?? null) !== value));
    const refusal = await alterSettings(this.#target, this.#topic.name, changes);
    if (refusal !== null)
      return new KafkaError(
        refusal.code,
        `Cannot change the settings of topic "${this.#topic.name}": ${refusal.reason}`,
      );
    for (const [name, value] of changes) {
      if (value === null) this.#present.delete(name);
      else this.#present.set(name, value);
    }
    // Wait for this change: a broker that misses other changes refuses the batch, but one that misses this would
    // silently replace timestamps.
    if (changes.get(TIMESTAMP_TYPE) === 'CreateTime') await this.#awaitCreateTime();
    return null;
  }

  async #awaitCreateTime(): Promise<void> {
    const { name } = this.#topic;
    for (const broker of this.#brokers) {
      for (;;) {
        const { effective } = must((await readSettings(this.#target, [this.#topic], broker)).get(name), 'its settings');
        if (effective.get(TIMESTAMP_TYPE) === 'CreateTime') break;
        await this.#target.pause(`broker ${broker} does not have the settings of topic ${name} yet`);
      }
    }
  }
}

/** Whether the target's value would delete or change messages that the source's default keeps. */
function losesMore(name: string, source: string, target: string): boolean {
  if (name === POLICY || name === TIMESTAMP_TYPE) return target !== source && target !== '';
  const amountOf = (value: string): number => (Number(value) < 0 || isLifted(value) ? Infinity : Number(value));
  return RETENTION.includes(name) && amountOf(target) < amountOf(source);
}
