/**
 * What consumers were reading when a reset deleted the topics. One that went on at its old position in the new topic of
 * the same name would silently skip messages. Its first such fetch is out of range instead, so it takes a new position.
 */
import type { NamedPartition, PartitionState } from '../log/partition-state.js';
import { partitionId, type TopicInfo } from '../../metadata/model.js';
import type { ViewImage } from '../../metadata/watching/view-image.js';
import type { Replica } from '../replication/replica.js';
import type { BrokerShell } from '../shell.js';

/** A consumer has fetched again by then. A later request for the same offset comes from a seek. */
const REMEMBERED_MS = 10_000;

interface FormerPosition {
  readonly topicId: string;
  /** The consumer has asked for `from`, and may have received the messages before `to`. */
  readonly from: number;
  readonly to: number;
}

/** By the ids of partitions. */
type FormerPositions = Map<string, FormerPosition>;

interface Position extends NamedPartition {
  readonly offset: number;
}

interface Broker {
  readonly image: ViewImage;
  readonly shell: BrokerShell;
  replicaOf(topic: Readonly<TopicInfo>, partition: number): Replica | undefined;
}

export class FormerTopics {
  /** From the preparation of a reset to its end. */
  isResetting = false;
  #positions: ReadonlyMap<object, FormerPositions> = new Map();
  #until = 0;

  /** Call this before a reset. `positions`: by connection. */
  note(broker: Broker, positions: ReadonlyMap<object, readonly Position[]>): void {
    this.isResetting = true;
    // A consumer that has not read since the last reset still has its position from before that.
    const earlier = broker.shell.now() < this.#until ? this.#positions : null;
    const merged = (connection: object, each: readonly Position[]): FormerPositions =>
      new Map([...formerOf(broker, each), ...(earlier?.get(connection) ?? [])]);
    this.#positions = new Map(Array.from(positions, ([connection, each]) => [connection, merged(connection, each)]));
    this.#until = broker.shell.now() + REMEMBERED_MS;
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

  /** The consumer looks up a new position. */
  forget(connection: object | undefined, topic: string, partition: number): void {
    if (connection !== undefined) this.#positions.get(connection)?.delete(partitionId(topic, partition));
  }
}

function formerOf(broker: Broker, positions: readonly Position[]): FormerPositions {
  const former: FormerPositions = new Map();
  for (const { topic, partition, offset } of positions) {
    const info = broker.image.findTopic(topic)?.info;
    const replica = info && broker.replicaOf(info, partition);
    if (replica === undefined) continue;
    const { state, log } = replica;
    former.set(partitionId(topic, partition), { topicId: state.topicId, from: offset, to: log.endOffset });
  }
  return former;
}
