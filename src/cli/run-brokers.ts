/** Runs the brokers that `up` offers to Kafka clients. */
import { ClusterError, type BrokerInfo, type Cluster } from '../index.js';
import { FIRST_PORT, isOwn } from './provision.js';

/** Each broker is a thread. If there are more than this, none runs. */
const MAX_RUNNING = 9;
/** Each running broker keeps all metadata in its memory, and up to 4 kB more for each of its replicas. */
const MAX_PARTITIONS = 50_000;
const MAX_PORT = 65_535;

type OwnBroker = Pick<BrokerInfo, 'id' | 'addr'> & Partial<Pick<BrokerInfo, 'rack' | 'logs'>>;

/**
 * Returns the brokers at the command's own addresses. If there are too many brokers or `partitions`, returns none, and
 * passes the reason to `warn`.
 */
export function brokersToRun(
  brokers: readonly OwnBroker[],
  partitions: number,
  warn: (line: string) => void,
): readonly OwnBroker[] {
  const own = brokers.filter(isOwn);
  if (own.length <= MAX_RUNNING && partitions <= MAX_PARTITIONS) return own;
  const reason =
    own.length > MAX_RUNNING
      ? `at most ${MAX_RUNNING} brokers can run, and there are ${own.length}`
      : `brokers run with at most ${counted(MAX_PARTITIONS)} partitions, and there are ${counted(partitions)}`;
  warn(`no Kafka client can connect: ${reason}`);
  return [];
}

function counted(number: number): string {
  return number.toLocaleString('en-US');
}

/** Starts each broker at the port that belongs to its id, or at the next free port after them all. */
export async function runBrokers(
  cluster: Pick<Cluster, 'addBroker'>,
  brokers: readonly OwnBroker[],
  hasFreePorts: boolean,
): Promise<void> {
  let next = FIRST_PORT + Math.max(0, ...brokers.map(({ id }) => id));
  const run = async ({ id, rack = '' }: OwnBroker): Promise<void> => {
    for (let port = hasFreePorts ? 0 : FIRST_PORT + id - 1; port <= MAX_PORT; port = next++) {
      try {
        await cluster.addBroker({ id, rack, port });
        return;
      } catch (error) {
        if (!(error instanceof ClusterError && error.details['reason'] === 'EADDRINUSE')) throw error;
      }
    }
  };
  await Promise.all(brokers.map(run));
}
