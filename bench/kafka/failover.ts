/**
 * How long are partitions without a leader that serves? Under load, a broker that leads a third of them is killed. The
 * clock runs from that call until the new leaders have acknowledged a message with acks=all on each of the partitions.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../src/index.js';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.js';
import { produce } from '../../src/kafka/protocol/schemas/records.js';
import { batchOf } from '../../src/kafka/protocol/records.js';
import { median, quantile, quantity, type Figure } from '../figure.js';
import { Connection, type Values } from './connection.js';
import { BROKERS, createTopic, untilInSync } from './contenders.js';

const TOPIC = 'failover';
const GOAL_MS = 50;
const ALL_IN_SYNC = -1;
const LOAD_MESSAGES = 10;
const LOAD_BYTES = 1_024;
const BETWEEN_ATTEMPTS_MS = 5;
const UNDER_LOAD_MS = 1_000;
/** Always the same, since the others have served for a while when a broker fails in use. */
const KILLED = BROKERS;

/** The partitions that each broker leads, by its id. */
type Leaders = ReadonlyMap<number, readonly number[]>;

interface Told {
  readonly topics: readonly { readonly partitions: readonly { partitionIndex: number; leaderId: number }[] }[];
}

interface Written {
  readonly responses: readonly { readonly partitionResponses: readonly { index: number; errorCode: number }[] }[];
}

async function readLeaders(connection: Connection): Promise<Leaders> {
  const { topics } = await connection.mustAnswer<Told>(metadata, 5, { topics: [{ name: TOPIC }] });
  const leaders = new Map<number, number[]>();
  for (const { partitionIndex, leaderId } of topics[0]?.partitions ?? []) {
    const led = leaders.get(leaderId) ?? [];
    led.push(partitionIndex);
    leaders.set(leaderId, led);
  }
  return leaders;
}

function messageFor(partitions: readonly number[], records: Uint8Array): Values {
  const partitionData = partitions.map((index) => ({ index, records }));
  return { acks: ALL_IN_SYNC, timeoutMs: 10_000, topicData: [{ name: TOPIC, partitionData }] };
}

/** Writes in turn to the partitions that the broker leads, until its connection closes. */
async function load(address: string, partitions: readonly number[], signal: AbortSignal): Promise<void> {
  const connection = await Connection.open(address);
  const texts = Array.from({ length: LOAD_MESSAGES }, () => 'x'.repeat(LOAD_BYTES));
  const records = batchOf(texts, { timestamp: Date.now() });
  for (let turn = 0; !signal.aborted; turn += 1) {
    const partition = partitions[turn % partitions.length] ?? 0;
    if (typeof (await connection.ask(produce, 9, messageFor([partition], records))) === 'string') break;
  }
  connection.close();
}

/** Resolves once each of the partitions has taken a message from its new leader. */
async function untilServed(connections: ReadonlyMap<number, Connection>, lost: readonly number[]): Promise<void> {
  const records = batchOf(['x'], { timestamp: Date.now() });
  const waiting = new Set(lost);
  const [asked] = connections.values();
  while (asked !== undefined && waiting.size > 0) {
    const leaders = await readLeaders(asked);
    const answers = [...connections].map(async ([id, connection]) => {
      const led = (leaders.get(id) ?? []).filter((partition) => waiting.has(partition));
      if (led.length === 0) return;
      const { responses } = await connection.mustAnswer<Written>(produce, 9, messageFor(led, records));
      for (const { index, errorCode } of responses[0]?.partitionResponses ?? []) {
        if (errorCode === 0) waiting.delete(index);
      }
    });
    await Promise.all(answers);
    if (waiting.size > 0) await sleep(BETWEEN_ATTEMPTS_MS);
  }
}

export async function measureBrokerFailover(partitions: number, rounds: number): Promise<Figure> {
  await using cluster = await startCluster({ brokers: BROKERS });
  const addresses = cluster.bootstrapServers;
  await createTopic({ addresses }, TOPIC, partitions);
  const gapsMs: number[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    const connections = new Map<number, Connection>();
    for (const [place, address] of addresses.entries()) {
      if (place + 1 !== KILLED) connections.set(place + 1, await Connection.open(address));
    }
    const [asked] = connections.values();
    const leaders = asked === undefined ? new Map<number, number[]>() : await readLeaders(asked);
    const loaded = new AbortController();
    const loads = addresses.map((address, place) => load(address, leaders.get(place + 1) ?? [0], loaded.signal));
    await sleep(UNDER_LOAD_MS);
    const killedAt = performance.now();
    const ended = cluster.broker(KILLED).kill();
    await untilServed(connections, leaders.get(KILLED) ?? []);
    gapsMs.push(performance.now() - killedAt);
    await ended;
    loaded.abort();
    await Promise.all(loads);
    for (const connection of connections.values()) connection.close();
    await cluster.broker(KILLED).restart();
    await untilInSync({ addresses }, TOPIC, partitions);
    await cluster.store().electLeaders('preferred');
  }
  const [first = Number.NaN, ...later] = gapsMs;
  return {
    name: `leading broker killed under load, ${partitions} partitions: all have a leader that serves`,
    value: median(later),
    unit: 'ms',
    repeats: later,
    goal: { atMost: GOAL_MS },
    note: `p90 ${quantity(quantile(later, 0.9), 'ms')}; the first, which compiles the code, ${quantity(first, 'ms')}`,
  };
}
