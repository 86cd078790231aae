/**
 * How long are partitions without a leader that serves? Under load, a broker that leads a third of them is killed. The
 * clock runs from that call until the new leaders have acknowledged a message with acks=all on each of the partitions.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../src/base/errors/assert.ts';
import { startCluster, type Cluster } from '../../src/index.ts';
import { metadata } from '../../src/kafka/protocol/schemas/cluster.ts';
import { produce } from '../../src/kafka/protocol/schemas/records.ts';
import { batchOf } from '../../src/kafka/protocol/records.ts';
import { median, type Figure } from '../report/figure.ts';
import { firstKillFigures, timeFirstKill } from '../first-kill.ts';
import type { Settings } from '../settings.ts';
import { Connection, type Values } from './connection.ts';
import { BROKERS, createTopic, untilInSync } from './contenders.ts';

const TOPIC = 'failover';
const GOAL_MS = 200;
const PARTITIONS = [3, 300];
const ROUNDS = 7;
const QUICK_ROUNDS = 3;
const ALL_IN_SYNC = -1;
const LOAD_MESSAGES = 10;
const LOAD_BYTES = 1_024;
const BETWEEN_ATTEMPTS_MS = 5;
const UNDER_LOAD_MS = 1_000;
/** Always the same broker is killed, since in real use the others have been serving for a while when one fails. */
const KILLED = BROKERS;

/** The partitions that each broker leads, by its id. */
type Leaders = ReadonlyMap<number, readonly number[]>;

interface Described {
  readonly topics: readonly { readonly partitions: readonly { partitionIndex: number; leaderId: number }[] }[];
}

interface Written {
  readonly responses: readonly { readonly partitionResponses: readonly { index: number; errorCode: number }[] }[];
}

async function readLeaders(connection: Connection): Promise<Leaders> {
  const { topics } = await connection.mustAnswer<Described>(metadata, 5, { topics: [{ name: TOPIC }] });
  const leaders = new Map<number, number[]>();
  for (const { partitionIndex, leaderId } of topics[0]?.partitions ?? []) {
    leaders.getOrInsert(leaderId, []).push(partitionIndex);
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

/** Returns the milliseconds until its partitions are served again. */
async function killUnderLoad(cluster: Cluster): Promise<number> {
  const addresses = cluster.bootstrapServers;
  const connections = new Map<number, Connection>();
  for (const [place, address] of addresses.entries()) {
    if (place + 1 !== KILLED) connections.set(place + 1, await Connection.open(address));
  }
  const [asked] = connections.values();
  let leaders: Leaders = new Map();
  // The broker that is asked may not know yet that the partitions have returned to their preferred leaders.
  while (!leaders.has(KILLED)) leaders = await readLeaders(must(asked, 'a broker that stays'));
  const loaded = new AbortController();
  const loads = addresses.map((address, place) => load(address, leaders.get(place + 1) ?? [0], loaded.signal));
  await sleep(UNDER_LOAD_MS);
  const killedAt = performance.now();
  const ended = cluster.broker(KILLED).kill();
  await untilServed(connections, leaders.get(KILLED) ?? []);
  const gapMs = performance.now() - killedAt;
  await ended;
  loaded.abort();
  await Promise.all(loads);
  for (const connection of connections.values()) connection.close();
  return gapMs;
}

async function bringBack(cluster: Cluster, partitions: number): Promise<void> {
  await cluster.broker(KILLED).restart();
  await untilInSync({ addresses: cluster.bootstrapServers }, TOPIC, partitions);
  await cluster.store().electLeaders('preferred');
}

/** Measures the first kill in a new process. Returns the failover time in milliseconds. */
export async function killFirstBroker(partitions: number): Promise<number> {
  await using cluster = await startCluster({ brokers: BROKERS });
  await createTopic({ addresses: cluster.bootstrapServers }, TOPIC, partitions);
  return await killUnderLoad(cluster);
}

export async function measureBrokerFailover({ quick }: Pick<Settings, 'quick'>): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const partitions of PARTITIONS) figures.push(...(await measureKills(partitions, quick ? QUICK_ROUNDS : ROUNDS)));
  return figures;
}

/** Alternates first kills in new processes with later kills in this one, since the machine's speed drifts. */
async function measureKills(partitions: number, rounds: number): Promise<Figure[]> {
  await using cluster = await startCluster({ brokers: BROKERS });
  await createTopic({ addresses: cluster.bootstrapServers }, TOPIC, partitions);
  await killUnderLoad(cluster);
  const firstMs: number[] = [];
  const laterMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    firstMs.push(await timeFirstKill({ partitions }));
    await bringBack(cluster, partitions);
    laterMs.push(await killUnderLoad(cluster));
  }
  const name = `leading broker killed under load, ${partitions} partitions`;
  const later: Figure = {
    name: `${name}: all have a leader that serves`,
    value: median(laterMs),
    unit: 'ms',
    repeats: laterMs,
    goal: { atMost: GOAL_MS },
    note: 'the kills after the first',
  };
  return [later, ...firstKillFigures(name, firstMs, laterMs)];
}
