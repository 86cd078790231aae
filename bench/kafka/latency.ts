/** How long does a single message take, written alone with acks=all, from request to response? */
import { produce } from '../../src/kafka/protocol/schemas/records.ts';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { batchOf } from '../../src/kafka/protocol/records.ts';
import type { Figure } from '../report/figure.ts';
import { contender, inTurns, medianFigure, medianOf, ratios, type Turns } from '../load/in-turns.ts';
import { Connection } from './connection.ts';
import { createTopic, isReference, type Brokers, type ContenderName } from './contenders.ts';

const TOPIC = 'latency';
const MESSAGE_BYTES = 100;
const ALL_IN_SYNC = -1;
/** A connection is idle while the other contenders warm up. */
const IDLE_MS = 120_000;

interface DescribedLeader {
  readonly brokers: readonly { readonly nodeId: number; readonly host: string; readonly port: number }[];
  readonly topics: readonly { readonly partitions: readonly { partitionIndex: number; leaderId: number }[] }[];
}

async function connectToLeader({ addresses }: Brokers): Promise<Connection> {
  const first = await Connection.open(addresses[0] ?? '');
  const { brokers, topics } = await first.mustAnswer<DescribedLeader>(metadata, 5, { topics: [{ name: TOPIC }] });
  first.close();
  const leaderId = topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === 0)?.leaderId;
  const leader = brokers.find(({ nodeId }) => nodeId === leaderId);
  return Connection.open(`${leader?.host ?? ''}:${leader?.port ?? 0}`, IDLE_MS);
}

interface Written {
  readonly responses: readonly { readonly partitionResponses: readonly { readonly errorCode: number }[] }[];
}

export async function measureLatency(contenders: readonly Brokers[], turns: Turns): Promise<Figure[]> {
  const connections: Connection[] = [];
  const calls = new Map<ContenderName, () => Promise<void>>();
  for (const brokers of contenders) {
    await createTopic(brokers, TOPIC);
    const connection = await connectToLeader(brokers);
    connections.push(connection);
    const records = batchOf(['x'.repeat(MESSAGE_BYTES)], { timestamp: Date.now() });
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
    calls.set(brokers.name, async () => {
      const message = { acks: ALL_IN_SYNC, timeoutMs: 10_000, topicData };
      const { responses } = await connection.mustAnswer<Written>(produce, 9, message);
      const errorCode = responses[0]?.partitionResponses[0]?.errorCode;
      if (errorCode !== 0) throw new Error(`${brokers.name}: A message was refused with error ${String(errorCode)}.`);
    });
  }
  const results = await inTurns(
    Object.fromEntries([...calls].map(([name, call]) => [name, contender(call)])),
    1,
    turns,
  );
  for (const connection of connections) connection.close();
  const work = 'one message in flight, acks=all';
  const kafka = results['Apache Kafka'];
  return Object.entries(results).flatMap(([name, runs]): Figure[] => {
    const own = medianFigure(`${work}: ${name}`, runs, { isReference: isReference(name) });
    if (kafka === undefined || runs === kafka) return [own];
    const ratio = { unit: 'x', ...ratios(runs, kafka, medianOf), goal: { atMost: 1 }, note: '' } as const;
    return [own, { name: `${work}: ${name}, times Apache Kafka`, ...ratio }];
  });
}
