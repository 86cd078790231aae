/** What was written to the logs of a broker since a moment, for the report of a failed test. */
import type { Broker } from '../broker.ts';
import type { NamedPartition, PartitionKey } from '../log/partition-state.ts';
import type { Replica } from '../replication/replica.ts';

/** The messages written to a partition since a given moment. */
export interface Written extends NamedPartition {
  /** The offset of the first of `messages`, and the one after the last. Equal if there are none. */
  readonly from: number;
  readonly to: number;
  /** The number of messages that consumers can read, or soon will. */
  readonly messages: number;
  readonly aborted: number;
  /** The number of messages in open transactions. */
  readonly undecided: number;
}

export type LogEnds = ReadonlyMap<PartitionKey, number>;

export function logEndsOf({ replicas }: Broker): LogEnds {
  return new Map(Array.from(replicas, ({ state, log }) => [state.key, log.endOffset]));
}

/** Includes the partitions that this broker only follows, since their leader may be dead. */
export function writtenSince(broker: Broker, ends: LogEnds): Written[] {
  return [...broker.replicas].flatMap((replica) => {
    const { log, state } = replica;
    const from = Math.max(log.startOffset, ends.get(state.key) ?? 0);
    if (from >= log.endOffset || broker.offsetsTopic.isNamed(state.topic)) return [];
    return broker.logs.attempt(replica, () => count(replica, from)) ?? [];
  });
}

function count({ log, state }: Replica, from: number): Written {
  const written = {
    topic: state.topic,
    partition: state.partition,
    from,
    to: from,
    messages: 0,
    aborted: 0,
    undecided: 0,
  };
  for (const segment of log.segments.filter(({ endOffset }) => endOffset > from)) {
    for (const batch of segment.batchesFrom(from)) {
      if (batch.isControl) continue;
      const isOpen =
        batch.isTransactional && (log.transactions.startOf(batch.producerId) ?? Infinity) <= batch.baseOffset;
      const kind = log.transactions.isAborted(batch) ? 'aborted' : 'messages';
      if (!isOpen && kind === 'messages') {
        if (written.messages === 0) written.from = Math.max(from, batch.baseOffset);
        written.to = batch.lastOffset + 1;
      }
      written[isOpen ? 'undecided' : kind] += Math.min(batch.count, batch.lastOffset + 1 - from);
    }
  }
  return written;
}
