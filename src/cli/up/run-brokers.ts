/** Runs the brokers that `up` offers to Kafka clients. */
import { ClusterError, type BrokerInfo, type Cluster } from '../../index.ts';
import { isPortTaken } from '../../base/platform/listen.ts';
import { MAX_RUNNING_BROKERS } from '../../kafka/broker/settings/catalog.ts';
import { usageError } from '../errors.ts';
import { FIRST_PORT, isOwn, MAX_ID_WITH_PORT } from './provision.ts';

/** The most partitions with which brokers run. Each keeps all metadata in memory, and up to 4 kB more per replica. */
const MAX_PARTITIONS = 50_000;
const MAX_PORT = 65_535;

export type OwnBroker = Pick<BrokerInfo, 'id' | 'addr'> & Partial<Pick<BrokerInfo, 'rack' | 'logs'>>;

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
  if (own.length === 0 && brokers.length > 0) {
    warn(
      'no Kafka client can connect: all brokers have the addresses of another cluster; --brokers adds some with higher ids',
    );
  }
  if (own.length <= MAX_RUNNING_BROKERS && partitions <= MAX_PARTITIONS) return own;
  const reason =
    own.length > MAX_RUNNING_BROKERS
      ? `at most ${MAX_RUNNING_BROKERS} brokers can run, and there are ${own.length}`
      : `brokers run with at most ${counted(MAX_PARTITIONS)} partitions, and there are ${counted(partitions)}`;
  warn(`no Kafka client can connect: ${reason}`);
  return [];
}

function counted(number: number): string {
  return number.toLocaleString('en-US');
}

/**
 * How brokers get their ports. `byId` and `inOrder` count from 9092, and a broker whose port is in use takes the next
 * free port after all of them. A number works the same way, except that the first broker must get that port. With
 * `configured`, each broker must get its configured port.
 */
export type Ports = 'byId' | 'inOrder' | 'free' | 'configured' | number;

export async function runBrokers(
  cluster: Pick<Cluster, 'addBroker'>,
  brokers: readonly OwnBroker[],
  ports: Ports,
): Promise<void> {
  const isById = ports === 'byId' && brokers.every(({ id }) => id <= MAX_ID_WITH_PORT);
  const first = typeof ports === 'number' ? ports : ports === 'free' ? 0 : FIRST_PORT;
  const wanted = brokers.map(({ id }, index) => first && first + (isById ? id - 1 : index));
  let next = Math.max(...wanted) + 1;
  if (next - 1 > MAX_PORT) throw usageError(`--port ${first} leaves too few ports for ${brokers.length} brokers.`);
  const run = async ({ id, rack = '' }: OwnBroker, index: number): Promise<void> => {
    for (let port = wanted[index] ?? 0; ; port = next++) {
      try {
        await cluster.addBroker({ id, ...(rack !== '' && { rack }), ...(ports !== 'configured' && { port }) });
        return;
      } catch (error) {
        if (!isPortInUse(error) || !mayMove(ports, index) || next > MAX_PORT) throw error;
      }
    }
  };
  await Promise.all(brokers.map(run));
}

function mayMove(ports: Ports, index: number): boolean {
  return typeof ports === 'number' ? ports > 0 && index > 0 : ports === 'byId' || ports === 'inOrder';
}

export function isPortInUse(error: unknown): boolean {
  return error instanceof ClusterError && isPortTaken(error.details['reason']);
}
