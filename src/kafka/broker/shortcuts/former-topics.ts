/**
 * What consumers were reading when a reset deleted the topics. One that went on at its old position in the new topic of
 * the same name would silently skip messages. Its first such fetch is out of range instead, so it takes a new position.
 */
import type { NamedPartition, PartitionState } from '../log/partition-state.ts';
import { partitionId } from '../../../metadata/model.ts';

/** Consumers have fetched again within this time. A later fetch at the same offset comes from a seek. */
const REMEMBERED_MS = 10_000;

interface FormerPosition {
  readonly topicId: string;
  /** The consumer has asked for `from`, and may have received the messages before `to`. */
  readonly from: number;
  readonly to: number;
}

/** Former positions by partition id. */
type FormerPositions = Map<string, FormerPosition>;

/**
 * A read position, possibly in a topic that the test has deleted. `at`: when the connection last fetched there, in Unix
 * ms.
 */
export interface ReadPosition extends NamedPartition, FormerPosition {
  readonly at: number;
}

export class FormerTopics {
  /** True from the preparation of a reset until its completion. */
  isResetting = false;
  #positions: ReadonlyMap<object, FormerPositions> = new Map();
  #until = 0;

  /** Call this before a reset. `positions`: by connection. */
  note(positions: ReadonlyMap<object, readonly ReadPosition[]>, now: number): void {
    this.isResetting = true;
    // A consumer that has not read since the last reset still has its position from before that.
    const earlier = now < this.#until ? this.#positions : null;
    const merged = (connection: object, each: readonly ReadPosition[]): FormerPositions =>
      new Map([
        ...each.map((one) => [partitionId(one.topic, one.partition), one] as const),
        ...(earlier?.get(connection) ?? []),
      ]);
    this.#positions = new Map(Array.from(positions, ([connection, each]) => [connection, merged(connection, each)]));
    this.#until = now + REMEMBERED_MS;
  }

  /** Only the connection's first read of the new partition can be outdated. */
  takeOutdated(connection: object | undefined, state: PartitionState, offset: number, now: number): boolean {
    const positions = connection && now < this.#until ? this.#positions.get(connection) : undefined;
    if (positions === undefined) return false;
    const id = partitionId(state.topic, state.partition);
    const former = positions.get(id);
    if (former === undefined || former.topicId === state.topicId) return false;
    positions.delete(id);
    return offset > 0 && offset >= former.from && offset <= former.to;
  }

  /** Forgets a former position, because the consumer is looking up a new one. */
  forget(connection: object | undefined, topic: string, partition: number): void {
    if (connection !== undefined) this.#positions.get(connection)?.delete(partitionId(topic, partition));
  }
}
