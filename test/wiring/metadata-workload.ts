/** Concurrent callers of the metadata. The whole state must be the sum of their models. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { MetadataView } from '../../src/metadata/store/metadata-view.ts';
import type { WatchedChange } from '../../src/metadata/watching/posted-changes.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import { checkUnserved, codeOf, outcomeOf, read, send, valueOf, type Call } from './calls.ts';
import { comparable, MetadataCaller } from './metadata-caller.ts';
import type { Consistency, Deployment, Endpoint, Workload } from './roles.ts';

const WRITES_PER_CALLER = 8;

const READ_PATHS = ['metadata', 'balance', 'brokers', 'topics', 'topics/none', 'partitions', 'reassignments'];

/** None changes the state, since the broker 99 and the topic "none" never exist. */
const HARMLESS_REQUESTS: readonly { call: string; body?: object }[] = [
  ...READ_PATHS.map((path) => ({ call: `GET /v1/${path}` })),
  { call: 'GET /v1/brokers/99' },
  { call: 'POST /v1/brokers/99/heartbeat', body: {} },
  { call: 'PATCH /v1/brokers/99', body: { rack: 'a' } },
  { call: 'POST /v1/brokers/99/drain', body: {} },
  { call: 'DELETE /v1/brokers/99' },
  { call: 'DELETE /v1/topics/none' },
  { call: 'POST /v1/topics/none/partitions', body: { total: 3 } },
];

type State = Record<'brokers' | 'topics' | 'partitions', Record<string, object>>;

export class MetadataWorkload implements Workload {
  readonly rounds = {
    writes: () => this.#write(),
    'conditions on each field': () => this.#checkEachField(),
    'a view and a watch': () => this.#follow(),
  };
  readonly #deployment: Deployment;
  readonly #draw: Draw;
  readonly #callers: readonly MetadataCaller[];

  constructor(deployment: Deployment, newDraw: () => Draw) {
    this.#deployment = deployment;
    this.#draw = newDraw();
    this.#callers = [1, 2, 3, 4].map((number) => new MetadataCaller(deployment, newDraw(), number));
  }

  async checkState(endpoint: Endpoint, consistency: Consistency): Promise<void> {
    this.#compare(await read((wait) => endpoint.store().metadata({ ...wait, consistency })));
    if (endpoint.url !== null && consistency === 'linearizable')
      this.#compare(await read((wait) => send(endpoint.url, 'GET /v1/metadata', wait)));
  }

  checkCutOff(endpoint: Endpoint): Promise<void> {
    const overHttp = HARMLESS_REQUESTS.map(
      ({ call, body }): Call =>
        (wait) =>
          send(endpoint.url, call, { ...wait, body }),
    );
    return checkUnserved({
      read: (wait) => endpoint.store().listBrokers(wait),
      others: [(wait) => endpoint.store().deleteTopic('none', wait), ...(endpoint.url === null ? [] : overHttp)],
    });
  }

  lengthenLog(): Promise<void> {
    return this.#write();
  }

  migrate(): void {
    assert.fail('The metadata has no versions.');
  }

  async #write(): Promise<void> {
    const writes = this.#callers.map(async (caller) => {
      for (let count = 0; count < WRITES_PER_CALLER; count += 1) await caller.writeOnce();
    });
    await Promise.all(writes);
  }

  async #checkEachField(): Promise<void> {
    await this.#write();
    await Promise.all(this.#callers.map((caller) => caller.checkEachField()));
  }

  /** A view and a watch follow the writes of all endpoints. The view can wait for the index of a read elsewhere. */
  async #follow(): Promise<void> {
    const store = this.#draw.pick(this.#deployment.writers()).store();
    const reader = this.#draw.pick(this.#deployment.writers());
    const view = await read((wait) => store.view(wait));
    const ended = new AbortController();
    try {
      const copy = stateIn(view);
      const watchFrom = (fromIndex: number): AsyncIterable<WatchedChange> =>
        store.watch({ fromIndex, signal: ended.signal });
      const changes = watchFrom(view.index);
      await this.#write();
      const { index } = await read((wait) => reader.store().query({ type: 'balance' }, wait));
      await read((wait) => view.waitForIndex(index, wait));
      this.#compare(stateIn(view));
      const replayOf = (watch: typeof changes) => outcomeOf(() => replay(watch, copy, stateIn(view)));
      let replayed = await replayOf(changes);
      while ('code' in replayed && replayed.code === 'SlowConsumer')
        replayed = await replayOf(watchFrom(Number(replayed.details['resumeFrom'])));
      // A node that has started from a snapshot lacks the changes before it.
      if (codeOf(replayed) !== 'Compacted') valueOf(replayed);
    } finally {
      ended.abort();
      view.close();
    }
  }

  #compare(actual: State): void {
    for (const kind of ['brokers', 'topics', 'partitions'] as const) {
      const expected = this.#callers.flatMap(({ state }) => Object.entries<object>(state[kind]));
      assert.deepEqual(comparable(actual[kind]), comparable(Object.fromEntries(expected)));
    }
  }
}

function stateIn(view: MetadataView): State {
  const topics = view.listTopics();
  const partitions = topics.flatMap(({ name }) => view.listPartitions(name));
  return {
    brokers: Object.fromEntries(view.listBrokers().map((broker) => [broker.id, broker])),
    topics: Object.fromEntries(topics.map((topic) => [topic.name, topic])),
    partitions: Object.fromEntries(partitions.map((each) => [`${each.topic}:${each.partition}`, each])),
  };
}

/** Applies changes to `copy` until it equals `target`. Each must begin with the record that the last one has left. */
async function replay(changes: AsyncIterable<WatchedChange>, copy: State, target: State): Promise<void> {
  if (isDeepStrictEqual(copy, target)) return;
  for await (const { events } of changes) {
    for (const { kind, key, before, after } of events) {
      assert.ok(kind !== 'group', 'no caller has a group');
      const records = copy[`${kind}s`];
      assert.deepEqual(before, records[key]);
      if (after === undefined) Reflect.deleteProperty(records, key);
      else records[key] = after;
    }
    if (isDeepStrictEqual(copy, target)) return;
  }
  assert.fail('The watch has ended before the last change.');
}
