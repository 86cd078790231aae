/** Stops and restarts a broker in the JVM of `Brokers.java`. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { INTERNAL_TOPICS } from '../../src/kafka/protocol/internal-topics.ts';
import { parseAddress } from '../../src/kafka/broker/endpoints.ts';
import { ErrorCode } from '../../src/kafka/protocol/error-codes.ts';
import { electLeaders } from '../../src/kafka/protocol/schemas/administration.ts';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { listGroups } from '../../src/kafka/protocol/schemas/groups.ts';
import { initProducerId } from '../../src/kafka/protocol/schemas/records.ts';
import { listTransactions } from '../../src/kafka/protocol/schemas/transactions.ts';
import { Clients } from './clients.ts';
import { Outages, STOPPED_ID } from './outages.ts';

/** `control`: the address at which the JVM takes commands. */
export function kafkaAt(addresses: readonly string[], control: string) {
  const switchBroker = async (command: '0' | '1', finish: (clients: Clients) => Promise<void>): Promise<void> => {
    const socket = connect(parseAddress(control));
    socket.write(command);
    await once(socket, 'data').finally(() => socket.destroy());
    const clients = new Clients({ addresses, lane: 0 });
    await finish(clients).finally(() => clients.close());
  };
  const outages = new Outages({
    stop: () => switchBroker('0', (clients) => awaitCoordinators(clients, [1, 2])),
    start: () => switchBroker('1', returnCoordinators),
  });
  return { addresses, outages };
}

/** A restarted broker coordinates nothing until it leads partitions of the internal topics again. */
async function returnCoordinators(clients: Clients): Promise<void> {
  await clients.until(async () => {
    const { topics } = await clients.look(metadata, 12, { topics: null });
    const topicPartitions = topics
      .filter(({ name }) => INTERNAL_TOPICS.has(name ?? ''))
      .map(({ name, partitions }) => ({
        topic: name ?? '',
        partitions: partitions
          .filter(({ replicaNodes, leaderId }) => replicaNodes[0] !== leaderId)
          .map(({ partitionIndex }) => partitionIndex),
      }))
      .filter(({ partitions }) => partitions.length > 0);
    if (topicPartitions.length > 0) await clients.look(electLeaders, 2, { topicPartitions });
    return topicPartitions.length === 0;
  });
  await clients.settle();
  await awaitCoordinators(clients, [1, 2, STOPPED_ID]);
}

/** A coordinator refuses to list anything while it loads a partition. A broker takes producer ids only on demand. */
async function awaitCoordinators(clients: Clients, brokers: readonly number[]): Promise<void> {
  for (const broker of brokers) {
    await clients.until(async () => {
      const groups = await clients.look(listGroups, 4, { statesFilter: ['Dead'], typesFilter: [] }, { broker });
      const filters = { stateFilters: ['Dead'], producerIdFilters: [] };
      const transactions = await clients.look(listTransactions, 0, filters, { broker });
      const producer = await clients.look(
        initProducerId,
        1,
        { transactionalId: null, transactionTimeoutMs: 1_000 },
        { broker },
      );
      return [groups, transactions, producer].every(({ errorCode }) => errorCode === ErrorCode.NONE);
    });
  }
}
