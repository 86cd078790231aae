/**
 * Aborts transactions that are open in a log although the metadata has ended them. Their markers were lost to
 * corruption or an unclean election, and read_committed consumers would wait for them forever. By then their outcome is
 * unknown, and some of their messages may be lost too.
 */
import type { DescribedTransaction } from '../../metadata/transactions/queries.ts';
import type { LogFolder } from './log-folder.ts';
import type { Replica } from './replication/replica.ts';
import type { BrokerShell } from './shell.ts';

interface Host {
  readonly shell: BrokerShell;
  readonly logs: LogFolder;
  grew(replica: Replica, bytes: number): void;
}

/**
 * `newLeaders`: the replicas that were elected. They leave the set, unless they must be checked again. Only
 * transactions that began before `limitOf` count, by default those of earlier leaders.
 */
export function abortHanging(
  broker: Host,
  newLeaders: Set<Replica>,
  limitOf = ({ leadership }: Replica): number => leadership?.startOffset ?? 0,
): void {
  const open = [...newLeaders].flatMap((replica) => {
    const { log, leadership } = replica;
    if (leadership === null) return [];
    return log.producers.describe().flatMap(({ producerId, epoch: producerEpoch }) => {
      const start = log.transactions.startOf(producerId) ?? Infinity;
      return start < limitOf(replica) ? { replica, leadership, start, writer: { producerId, producerEpoch } } : [];
    });
  });
  for (const replica of newLeaders) if (replica.isWhole) newLeaders.delete(replica);
  if (open.length === 0) return;
  broker.shell.callStore('query', [{ type: 'list_transactions' }], (response) => {
    if ('error' in response) {
      for (const { replica } of open) newLeaders.add(replica);
      return;
    }
    const running = new Set((response.value.value as DescribedTransaction[]).flatMap(runningPartitions));
    for (const { replica, leadership, start, writer } of open) {
      const { state, log } = replica;
      if (replica.leadership !== leadership || log.transactions.startOf(writer.producerId) !== start) continue;
      if (running.has(`${writer.producerId} ${state.topic} ${state.partition}`)) continue;
      const marker = { commits: false, number: log.transactions.lastNumberOf(writer.producerId) + 1 };
      broker.logs.attempt(replica, () => leadership.endTransaction(marker, writer, broker.shell.unixMs()));
      broker.grew(replica, 0);
    }
  });
}

function runningPartitions(transaction: DescribedTransaction): string[] {
  const { producerId } = transaction.ending?.writer ?? transaction;
  return transaction.partitions.map(({ topic, partition }) => `${producerId} ${topic} ${partition}`);
}
