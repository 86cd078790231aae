/**
 * The image of a view, however its updates were split, merged, resumed from another node or started again. At each
 * index that it reaches it equals the replayed state, and unchanged records stay the same objects.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionId } from '../../../src/metadata/model.ts';
import type { ClusterMetadata } from '../../../src/metadata/model.ts';
import { watchLimits } from '../../../src/metadata/watching/limits.ts';
import { readSteps } from '../../../src/metadata/watching/posted-image.ts';
import { ViewDraft } from '../../../src/metadata/watching/view-draft.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';
import { canonicalJson } from '../../../src/consensus/state-machine/canonical-json.ts';
import { anyHistory } from '../arbitrary-operations.ts';
import { leaderChange, registration, Replica, topic } from './replica.ts';
import type { Posted } from './replica.ts';

type Records = Pick<ClusterMetadata, 'brokers' | 'topics' | 'partitions'>;

const test = suite('metadata: conflation');

/** The receiving end in the host. */
class Viewer {
  image = ViewImage.empty;
  index = -1;
  /** Images at the indexes reached. */
  #draft: ViewDraft | null = null;

  /** Continues at another node, and drops an update that was only partly received. */
  moved(): void {
    this.#draft = null;
  }

  take({ index, whole, last, records: steps }: Posted<'subscription:image'>): void {
    assert.ok(index > this.index, 'each image is later than the one before');
    this.#draft ??= new ViewDraft(this.image, whole);
    for (const step of readSteps(steps)) this.#draft.take(step);
    if (!last) return;
    const before = this.image;
    this.image = this.#draft.finish();
    this.index = index;
    this.#draft = null;
    checkIdentities(before, this.image);
  }
}

function recordsOf(image: ViewImage): Records {
  const topics = image.listTopics();
  const partitions = topics.flatMap(({ name }) => image.listPartitions(name));
  return {
    brokers: Object.fromEntries(image.listBrokers().map((info) => [info.id, info])),
    topics: Object.fromEntries(topics.map((info) => [info.name, info])),
    partitions: Object.fromEntries(partitions.map((info) => [partitionId(info.topic, info.partition), info])),
  };
}

/** Equal values must be the same objects: records, lists, and the image itself. */
function checkIdentities(before: ViewImage, after: ViewImage): void {
  const old = recordsOf(before);
  const next = recordsOf(after);
  let changed = 0;
  for (const kind of ['brokers', 'topics', 'partitions'] as const) {
    const [olds, nexts] = [old, next].map((records) => new Map<string, unknown>(Object.entries(records[kind])));
    for (const key of new Set([...(olds?.keys() ?? []), ...(nexts?.keys() ?? [])])) {
      const a = olds?.get(key);
      const b = nexts?.get(key);
      if (JSON.stringify(a) === JSON.stringify(b)) assert.is(a, b, `${key} is the same object`);
      else changed += 1;
    }
  }
  assert.is(before === after, changed === 0, 'another image if and only if something changed');
  assert.is(after.listTopics(), after.listTopics());
}

function dumped(replica: Replica): Records {
  const { brokers, topics, partitions } = replica.machine.dump();
  return { brokers, topics, partitions };
}

/** Events between two batches. */
type Event = 'credit' | 'resume' | 'anew' | 'snapshot' | 'none';
const event: fc.Arbitrary<Event> = fc.constantFrom('credit', 'credit', 'credit', 'resume', 'anew', 'snapshot', 'none');

test('however the updates are split, the image at each index equals the replayed state', async () => {
  const cuts = fc.iterator(fc.record({ length: fc.integer({ min: 1, max: 6 }), event }), { minLength: Infinity });
  await fc.assert(
    fc.property(anyHistory, cuts, (history, stream) => {
      // The second replica receives the same changes as the first, but one batch later.
      const asked = new Replica();
      const other = new Replica();
      const viewer = new Viewer();
      const dumps = new Map([[0, dumped(asked)]]);
      let at: Replica = asked;
      let subscription = 1;
      const take = (): void => {
        for (const message of at.takenOf('subscription:image'))
          if (message.subscription === subscription) viewer.take(message);
        const known = dumps.get(viewer.index);
        if (known !== undefined) assert.is(canonicalJson(recordsOf(viewer.image)), canonicalJson(known));
      };
      const subscribe = (replica: Replica, fromIndex: number | null): void => {
        at.receive({ kind: 'subscription:unsubscribe', subscription });
        at = replica;
        subscription += 1;
        viewer.moved();
        at.subscribe('image', fromIndex, { subscription, credit: 1 });
      };
      subscribe(asked, null);
      for (let done = 0; done < history.length;) {
        const { length, event: happens } = stream.next().value as { length: number; event: Event };
        const batch = history.slice(done, done + length);
        asked.apply(...batch);
        dumps.set(asked.index, dumped(asked));
        done += length;
        if (happens === 'credit') at.receive({ kind: 'subscription:credit', subscription, messages: 1 });
        if (happens === 'resume') subscribe(at === asked ? other : asked, viewer.index === -1 ? null : viewer.index);
        if (happens === 'anew' && viewer.index < at.index) subscribe(at, null);
        take();
        if (happens === 'snapshot') other.restoreFrom(asked);
        else other.apply(...batch);
        take();
      }
      at.receive({ kind: 'subscription:credit', subscription, messages: 10 });
      take();
      assert.is(viewer.index, asked.index);
    }),
    { numRuns: 100 },
  );
});

function stepsIn(messages: readonly Posted<'subscription:image'>[]): string[] {
  return messages.flatMap(({ records: steps }) =>
    Array.from(readSteps(steps), (step) => {
      if (step.kind === 'partition') return `partition ${step.info.topic}:${step.info.partition}`;
      return step.kind;
    }),
  );
}

test('a record that changes often without credit is sent once, in its final form', () => {
  const replica = new Replica();
  replica.apply(registration(1), topic('t', 2));
  replica.subscribe('image', 2, { credit: 1 });
  for (let epoch = 2; epoch < 50; epoch += 1) replica.apply(leaderChange('t', 0, epoch), leaderChange('t', 1, epoch));
  assert.equal(stepsIn(replica.takenOf('subscription:image')), ['partition t:0', 'partition t:1']);
  replica.receive({ kind: 'subscription:credit', subscription: 1, messages: 5 });
  const [message, ...others] = replica.takenOf('subscription:image');
  assert.equal(others, []);
  assert.equal([message?.index, message?.last], [replica.index, true]);
  const told = message === undefined ? [] : [...readSteps(message.records)];
  assert.equal(
    told.map((step) => step.kind === 'partition' && step.info.leaderEpoch),
    [49, 49],
  );
});

test('an index without changes still advances, and removed records are sent as removed', () => {
  const replica = new Replica();
  replica.apply(registration(1), topic('t', 2));
  replica.subscribe('image', 2);
  replica.apply(topic('t'));
  const [nothing] = replica.takenOf('subscription:image');
  assert.equal([nothing?.index, nothing?.last, stepsIn(nothing ? [nothing] : [])], [3, true, []]);
  replica.apply({ type: 'delete_topic', data: { name: 't' } }, { type: 'unregister_broker', data: { id: 1 } });
  assert.equal(stepsIn(replica.takenOf('subscription:image')), ['brokerGone', 'topicGone']);
});

test('a large image is sent in slices within the credit, as it was at the start, followed by later changes', () => {
  const replica = new Replica();
  const viewer = new Viewer();
  const partitions = 2 * watchLimits.maxRecordsPerSlice;
  replica.apply(registration(1), topic('t', partitions));
  replica.subscribe('image', null, { credit: 1 });
  const begun = dumped(replica);
  const indexes: number[] = [];
  for (let epoch = 2; viewer.index < 4; epoch += 1) {
    const messages = replica.takenOf('subscription:image');
    assert.is(messages.length, 1);
    const [message] = messages;
    if (message === undefined) break;
    assert.ok(stepsIn([message]).length <= watchLimits.maxRecordsPerSlice);
    indexes.push(message.index);
    viewer.take(message);
    if (viewer.index === 2) assert.equal(recordsOf(viewer.image), begun);
    replica.apply(leaderChange('t', 7, epoch));
    replica.receive({ kind: 'subscription:credit', subscription: 1, messages: 1 });
  }
  assert.equal(indexes, [2, 2, 2, 5]);
  assert.is(viewer.image.findPartition('t', 7)?.leaderEpoch, 4);
});

test('a list is created again only if its elements changed', () => {
  const replica = new Replica();
  const viewer = new Viewer();
  replica.apply(registration(1), topic('t', 2), topic('u', 2));
  replica.subscribe('image', null);
  replica.takenOf('subscription:image').forEach((message) => viewer.take(message));
  const { image } = viewer;
  const brokers = image.listBrokers();
  const topics = image.listTopics();
  const t = image.listPartitions('t');
  const u = image.listPartitions('u');
  replica.apply(leaderChange('t', 0, 2));
  replica.takenOf('subscription:image').forEach((message) => viewer.take(message));
  assert.is(viewer.image.listBrokers(), brokers);
  assert.is(viewer.image.listTopics(), topics);
  assert.is(viewer.image.listPartitions('u'), u);
  assert.is.not(viewer.image.listPartitions('t'), t);
  assert.equal(viewer.image.listPartitions('none'), []);
  for (const list of [brokers, topics, t]) assert.ok(Object.isFrozen(list));
});

test.run();
