/**
 * Sends generated requests in every version of every API to a broker that it starts, and prints a report as JSON:
 *
 *     node --max-old-space-size=256 test/malformed/kafka-fuzzer.ts SEED ROUNDS FLOODS
 *
 * A request that the decoder accepts must get a readable response, and any other must close the connection. The broker
 * must not log an error. With an even seed it has access control lists. It is strict for two seeds in four, and may
 * then also close the connection where Kafka does.
 */
import { inspect } from 'node:util';
import { must } from '../../src/base/errors/assert.ts';
import { APIS } from '../../src/kafka/broker/apis/handlers.ts';
import { oldestInKafka } from '../../src/kafka/broker/apis/shared/old-versions.ts';
import { startCluster } from '../../src/index.ts';
import { Connection, ConnectionLost } from '../../src/kafka/client/connection.ts';
import type { Api } from '../../src/kafka/protocol/api.ts';
import { MalformedMessage } from '../../src/kafka/protocol/bytes.ts';
import { readRequest, readResponse, type Request } from '../../src/kafka/protocol/frames.ts';
import { apiVersions } from '../../src/kafka/protocol/schemas/cluster.ts';
import { topicIdOf } from '../../src/metadata/topic-id.ts';
import { createRandom, drawFraction } from '../../src/base/random/random.ts';
import type { FuzzReport } from './kafka-campaign.ts';
import { RequestGenerator } from './kafka-requests.ts';
import { pick } from './mutate-bytes.ts';

/** A request may ask the broker to wait for days. It is decoded, but not sent. */
const WAITS = ['maxWaitMs', 'sessionTimeoutMs'];
const MAX_WAIT_MS = 200;

const [seed = 1, rounds = 1, floods = 0] = process.argv.slice(2).map(Number);
const report: FuzzReport = { answered: 0, refused: 0, failures: [] };
const random = createRandom(seed);
const generator = new RequestGenerator(seed);
const strict = (seed - 1) % 4 >= 2;
const cluster = await startCluster({
  nodes: 1,
  proposalTimeoutMs: 60_000,
  brokers: { count: 1, strict, authorization: seed % 2 === 0, initialRebalanceDelayMs: 0 },
  logger: { level: 'error', write: (line) => void report.failures.push(line) },
});
const connect = (): Promise<Connection> =>
  Connection.open(must(cluster.bootstrapServers[0], 'an address'), { limitMs: 120_000 });
let connection = await connect();

function decode(frame: Uint8Array): Request | null {
  try {
    return readRequest(frame, APIS);
  } catch (error) {
    if (error instanceof MalformedMessage) return null;
    throw error;
  }
}

/** Kafka closes the connection for a removed version, an unknown code in an ACL, and a topic without a name. */
function mayClose({ api, header }: Request): boolean {
  return strict && (header.version < oldestInKafka(api) || /Acls$|^Metadata$/.test(api.name));
}

function isClosed(outcome: unknown): boolean {
  return outcome instanceof ConnectionLost && outcome.failure !== 'silent';
}

async function reconnect(): Promise<void> {
  report.refused += 1;
  connection = await connect();
}

async function send(frame: Uint8Array, request: Request | null): Promise<void> {
  const fields = (request?.message ?? {}) as Readonly<Record<string, unknown>>;
  if (WAITS.some((name) => Number(fields[name]) > MAX_WAIT_MS)) return;
  const exchanged = connection.exchange(frame);
  if (request !== null && fields['acks'] !== 0) {
    const response = await exchanged.catch((error: unknown) => {
      if (mayClose(request) && isClosed(error)) return null;
      throw error;
    });
    if (response === null) return reconnect();
    generator.learn(readResponse(request.api, request.message === null ? 0 : request.header.version, response));
    report.answered += 1;
    return;
  }
  // With acks=0 there is no response, and an error may close the connection. The next request shows that it is done.
  const next = request === null ? exchanged : connection.ask(apiVersions, {}, 0);
  const outcome = await next.catch((error: unknown) => error);
  if (isClosed(outcome)) await reconnect();
  else if (request === null || outcome instanceof Error)
    throw new Error('the connection stays open', { cause: outcome });
}

async function tryRequest(api: Api, version: number, isFlood: boolean): Promise<void> {
  const frame = generator.frame(api, version, isFlood);
  const request = decode(frame);
  await send(frame, request).catch((cause: unknown) => {
    const shown = inspect(request?.message ?? frame, { depth: 6, maxArrayLength: 4, maxStringLength: 40 });
    throw new Error(`${api.name} ${version}: ${shown}`, { cause });
  });
}

/** The requests may have deleted them. */
async function createTopics(): Promise<void> {
  for (const [name, policy] of [
    ['plain', 'delete'],
    ['compacted', 'compact'],
  ] as const) {
    if ((await cluster.store().getTopic(name)) !== undefined) continue;
    const config = { segmentBytes: 200, extra: { 'cleanup.policy': policy } };
    const [result] = await cluster.store().createTopics([{ name, partitions: 2, replicationFactor: 1, config }]);
    if (result !== undefined && 'topic' in result) generator.learn({ topicId: topicIdOf(result.topic) });
  }
}

const versions = [...APIS.values()].flatMap((api) =>
  Array.from({ length: api.newest - api.oldest + 1 }, (_, place) => ({ api, version: api.oldest + place })),
);
try {
  await createTopics();
  for (let round = 0; round < rounds; round += 1) {
    const drawn = versions.map((each) => ({ ...each, order: drawFraction(random) }));
    for (const { api, version } of drawn.sort((one, other) => one.order - other.order)) {
      await tryRequest(api, version, false);
      if (api.name === 'DeleteTopics') await createTopics();
    }
  }
  const withLists = [...APIS.values()].filter((api) =>
    Object.values(api.requestFields).some(({ kind }) => kind === 'list'),
  );
  for (let flood = 0; flood < floods; flood += 1) {
    const api = must(withLists[(seed * floods + flood) % withLists.length], 'an API');
    await tryRequest(api, pick(random, [api.oldest, api.newest, api.newest]), true);
    await createTopics();
  }
  const { state } = await cluster.broker(1).metrics();
  if (state !== 'running') report.failures.push(`the broker is ${state}`);
} catch (error) {
  report.failures.push(inspect(error));
} finally {
  connection.close();
  await cluster.stop();
}
console.log(JSON.stringify(report));
