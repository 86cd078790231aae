/** A caller of the metadata with brokers and topics of its own, so that its model knows the result of each call. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { must } from '../../src/base/errors/assert.ts';
import type { BrokerInfo, CallOptions, PartitionInfo, TopicInfo, Wait } from '../../src/index.ts';
import type { ClusterMetadata } from '../../src/metadata/model.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import { NaiveMetadata, type AnyOperation } from '../metadata/naive-model.ts';
import { codeOf, drawFirstAttempt, read, repeat, send, valueOf, write, type Outcome } from './calls.ts';
import { drawWrites, registration, topicCreation } from './metadata-writes.ts';
import type { MetadataWrite, Records, Target } from './metadata-writes.ts';
import type { Deployment } from './roles.ts';

/** Reads compute these fields, so conditions ignore them. */
const COMPUTED = ['lastHeartbeat', 'state', 'counts', 'settings'];
const TIMES = ['registeredAt', 'createdAt', 'modifiedAt'];

/** Drops what the model cannot know: times, computed fields, and the ids of topics, which are strings. */
export function comparable(value: unknown): unknown {
  const isUnknown = (field: string, part: unknown): boolean =>
    COMPUTED.includes(field) || TIMES.includes(field) || (field === 'id' && typeof part === 'string');
  return JSON.parse(
    JSON.stringify(value ?? null, (field, part: unknown) => (isUnknown(field, part) ? undefined : part)),
  );
}

const storedFields = (record: object): [string, unknown][] =>
  Object.entries(record).filter(([field]) => !COMPUTED.includes(field));

export class MetadataCaller {
  readonly #deployment: Deployment;
  readonly #draw: Draw;
  readonly #number: number;
  readonly #model = new NaiveMetadata();
  /** Whole records from earlier reads, by their kind and key. */
  readonly #held = new Map<string, object[]>();
  #requests = 0;

  constructor(deployment: Deployment, draw: Draw, number: number) {
    this.#deployment = deployment;
    this.#draw = draw;
    this.#number = number;
  }

  get state(): ClusterMetadata {
    return this.#model.state;
  }

  /** Makes one write, perhaps on the condition of a whole record that is current or outdated. */
  async writeOnce(): Promise<void> {
    const draw = this.#draw;
    const target = await this.#prepareTarget();
    const records = await this.#readRecords(target);
    const drawn = draw.pick(drawWrites(draw, target, this.state));
    const current = drawn.conditionOn && records[drawn.conditionOn];
    if (current === undefined || draw.chance(0.3)) return this.perform(drawn);
    const key = `${drawn.conditionOn} ${drawn.conditionOn === 'broker' ? target.id : target.topic}`;
    const held = [current, ...(this.#held.get(key) ?? [])].slice(0, 4);
    this.#held.set(key, held);
    const expect = draw.chance(0.6) ? current : draw.pick(held);
    const stale = storedFields(expect).find(([field, value]) => !isDeepStrictEqual(value, Reflect.get(current, field)));
    if (stale === undefined) await this.perform(drawn, expect);
    else await this.#checkStale(drawn, { expect, field: stale[0], current });
  }

  /** Each conditional write must notice a whole record that differs in one field, whichever field it is. */
  async checkEachField(): Promise<void> {
    const target = await this.#prepareTarget();
    const records = await this.#readRecords(target);
    const checks = drawWrites(this.#draw, target, this.state).flatMap((drawn) => {
      const current = drawn.conditionOn && records[drawn.conditionOn];
      if (current === undefined) return [];
      return storedFields(current).map(([field, value]) =>
        this.#checkStale(drawn, { expect: { ...current, [field]: altered(value) }, field, current }),
      );
    });
    await Promise.all(checks);
  }

  async perform(drawn: MetadataWrite, expect?: object): Promise<void> {
    const outcome = await this.#send(drawn, expect);
    // Only a registration stores its log index, which the model takes from the result.
    const index = 'value' in outcome ? ((outcome.value as Partial<BrokerInfo> | undefined)?.brokerEpoch ?? 0) : 0;
    const operation = { type: drawn.type, data: structuredClone(drawn.data), timestamp: 0 };
    const expected = this.#model.apply(operation as AnyOperation, index);
    assert.deepEqual(
      { operation, result: 'code' in outcome ? outcome.code : comparable(outcome.value) },
      { operation, result: 'code' in expected ? expected.code : comparable(expected.value) },
    );
  }

  async #checkStale(drawn: MetadataWrite, stale: { expect: object; field: string; current: object }): Promise<void> {
    const outcome = await this.#send(drawn, stale.expect);
    assert.ok('code' in outcome, `${drawn.type} has ignored the expected ${stale.field}`);
    assert.deepEqual([outcome.code, outcome.details['field']], ['StaleEpoch', stale.field], outcome.message);
    assert.deepEqual(comparable(outcome.details['current']), comparable(stale.current));
  }

  /** The routes of the metadata take no request id, so the library resolves their unknown outcomes. */
  #send({ call, request }: MetadataWrite, expect: object | undefined): Promise<Outcome> {
    const draw = this.#draw;
    const endpoint = draw.pick(this.#deployment.writers());
    const prefersHttp = draw.chance(0.7) && expect === undefined;
    const first = drawFirstAttempt(draw, `request-${this.#number}-${(this.#requests += 1)}`);
    return write(first, (options) =>
      prefersHttp && request !== undefined && options.requestId === undefined
        ? send(endpoint.url, request.call, { ...options, body: request.body })
        : call(endpoint.store(), { ...options, ...(expect && { expect }) } satisfies CallOptions),
    );
  }

  /** Usually creates the records that are missing, since most writes would otherwise be refused. */
  async #prepareTarget(): Promise<Target> {
    const draw = this.#draw;
    const brokerIds = [1, 2, 3].map((id) => 10 * this.#number + id);
    const topic = `topic-${this.#number}-${draw.integer(0, 2)}`;
    const target = { id: draw.pick(brokerIds), topic, partition: draw.integer(0, 2), brokerIds };
    if (draw.chance(0.3)) return target;
    for (const id of brokerIds) if (!(id in this.state.brokers)) await this.perform(registration(draw, id));
    if (!(topic in this.state.topics)) await this.perform(topicCreation(draw, target));
    return target;
  }

  async #readRecords(target: Target): Promise<Records> {
    const { brokers, topics, partitions } = this.state;
    const records = await (this.#draw.chance(0.4) ? this.#readOverHttp(target) : this.#readInLibrary(target));
    const expected = {
      broker: brokers[target.id],
      topic: topics[target.topic],
      partition: partitions[`${target.topic}:${target.partition}`],
    };
    assert.deepEqual(comparable(records), comparable(expected));
    return records;
  }

  #readInLibrary({ id, topic: name, partition: number }: Target): Promise<Records> {
    let place = this.#draw.integer(0, 1_000);
    return read(async (wait) => {
      const readers = this.#deployment.readers();
      place += 1;
      const store = must(readers[place % readers.length], 'an endpoint').store();
      const [broker, topic, partition] = await Promise.all([
        store.getBroker(id, wait),
        store.getTopic(name, wait),
        store.getPartition(name, number, wait),
      ]);
      return { broker, topic, partition };
    });
  }

  async #readOverHttp({ id, topic, partition }: Target): Promise<Records> {
    const { url } = this.#draw.pick(this.#deployment.writers());
    const get = async <Body>(path: string, notFound: string): Promise<Body | undefined> => {
      const outcome = await repeat((wait: Wait) => send<Body>(url, `GET ${path}`, wait));
      return codeOf(outcome) === notFound ? undefined : valueOf(outcome);
    };
    const [broker, described] = await Promise.all([
      get<BrokerInfo>(`/v1/brokers/${id}`, 'BrokerNotFound'),
      get<{ topic: TopicInfo; partitions: PartitionInfo[] }>(`/v1/topics/${topic}`, 'TopicNotFound'),
    ]);
    return { broker, topic: described?.topic, partition: described?.partitions[partition] };
  }
}

/** A value of the same type that differs. */
function altered(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value === 'string') return `${value}x`;
  if (typeof value === 'boolean') return !value;
  if (Array.isArray(value)) return [...(value as unknown[]), 999];
  const [field, part] = must(Object.entries(value as Record<string, unknown>).at(0), 'a field');
  return { ...(value as object), [field]: altered(part) };
}
