/**
 * Records when a partition's replicas received new messages, and when those were committed. Recording lasts for 30
 * seconds after it was requested.
 */
import type { Broker } from '../broker.ts';
import type { NamedPartition } from '../log/partition-state.ts';
import type { Replica } from '../replication/replica.ts';

/** The replication timeline of one message, as seen by the partition's leader. */
export interface CopiedMessage {
  /** The broker that led the partition. */
  readonly leader: number;
  /** Milliseconds from the leader's append to the commit. Null if the message is not committed yet. */
  readonly committedAfterMs: number | null;
  readonly followers: readonly {
    readonly broker: number;
    readonly inSync: boolean;
    /** When the leader learned that the follower has the message. Null: it has not learned that yet. */
    readonly afterMs: number | null;
  }[];
}

const RECORD_MS = 30_000;
/** When this many steps are recorded, the older half is dropped. */
const MAX_STEPS = 10_000;

/** The replication progress at one point in time. */
interface Step {
  readonly at: number;
  readonly endOffset: number;
  readonly highWatermark: number;
  readonly followers: ReadonlyMap<number, number>;
}

interface CopyRecord {
  readonly partition: NamedPartition;
  endsAt: number;
  steps: Step[];
}

export class CopyRecords {
  readonly #broker: Pick<Broker, 'options' | 'image' | 'replicaOf'>;
  readonly #records = new Map<string, CopyRecord>();

  constructor(broker: Pick<Broker, 'options' | 'image' | 'replicaOf'>) {
    this.#broker = broker;
  }

  begin(partition: NamedPartition, now: number): void {
    const name = nameOf(partition);
    const record = this.#records.getOrInsertComputed(name, () => ({ partition, endsAt: 0, steps: [] }));
    record.endsAt = now + RECORD_MS;
    this.sample(now);
  }

  /** Must be called at the end of each turn. */
  sample(now: number): void {
    for (const [name, record] of this.#records) {
      const step = stepOf(this.#findReplica(record.partition), now);
      if (now > record.endsAt) this.#records.delete(name);
      else if (step === null) record.steps = [];
      else if (!isSame(step, record.steps.at(-1))) record.steps.push(step);
      if (record.steps.length > MAX_STEPS) record.steps.splice(0, MAX_STEPS / 2);
    }
  }

  /** Null: this broker does not lead the partition, or has no record of the time when it received the message. */
  describe(partition: NamedPartition, offset: number, now: number): CopiedMessage | null {
    this.sample(now);
    const steps = this.#records.get(nameOf(partition))?.steps ?? [];
    const written = steps.findIndex(({ endOffset }) => endOffset > offset);
    const state = this.#findReplica(partition)?.state;
    if (written < 1 || state === undefined) return null;
    const writtenAt = steps[written]?.at ?? now;
    const after = (isDone: (step: Step) => boolean): number | null => {
      const step = steps.slice(written).find(isDone);
      return step === undefined ? null : step.at - writtenAt;
    };
    const others = state.replicas.filter((id) => id !== this.#broker.options.id);
    return {
      leader: this.#broker.options.id,
      committedAfterMs: after(({ highWatermark }) => highWatermark > offset),
      followers: others.map((broker) => ({
        broker,
        inSync: state.isr.includes(broker),
        afterMs: after(({ followers }) => (followers.get(broker) ?? 0) > offset),
      })),
    };
  }

  #findReplica({ topic, partition }: NamedPartition): Replica | undefined {
    const record = this.#broker.image.findTopic(topic);
    return record === undefined ? undefined : this.#broker.replicaOf(record.info, partition);
  }
}

function nameOf({ topic, partition }: NamedPartition): string {
  return `${topic}:${partition}`;
}

/** Null: this broker does not lead the partition. */
function stepOf(replica: Replica | undefined, at: number): Step | null {
  const leadership = replica?.leadership ?? null;
  if (replica === undefined || leadership === null) return null;
  const { highWatermark, followerEnds } = leadership;
  return { at, endOffset: replica.log.endOffset, highWatermark, followers: followerEnds };
}

function isSame(step: Step, last: Step | undefined): boolean {
  return (
    step.endOffset === last?.endOffset &&
    step.highWatermark === last.highWatermark &&
    [...step.followers].every(([id, endOffset]) => last.followers.get(id) === endOffset)
  );
}
