/** The table of offsets and the index of their topics, against a plain map and the formats of release cb6b2e9a. */
import { createHash } from 'node:crypto';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { changeOffsets, findOffset, listOffsets, NO_OFFSETS } from '../../../src/metadata/groups/offsets.ts';
import type { CommittedOffset } from '../../../src/metadata/groups/offsets.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { findViolations } from '../violations.ts';

const test = suite('metadata: the table of offsets');

const idOf = ({ topic, partition }: { topic: string; partition: number }) => `${topic} ${partition}`;
const inOrder = (offsets: Iterable<CommittedOffset>) =>
  [...offsets].sort((one, other) => one.topic.localeCompare(other.topic) || one.partition - other.partition);

test('while it grows and shrinks, a change names exactly what differs, and earlier tables stay', () => {
  const random = createRandom(1);
  const draw = (below: number) => drawInteger(random, 0, below);
  let table = NO_OFFSETS;
  let model = new Map<string, CommittedOffset>();
  for (let step = 1; step <= 200; step += 1) {
    const place = () => ({ topic: `t${draw(4)}`, partition: draw(2 * step) });
    const committed = Array.from({ length: draw(12) }, () => ({
      ...place(),
      offset: draw(2),
      metadata: '',
      committedAt: 0,
    }));
    const kept = new Set(committed.map(idOf));
    const removed = Array.from({ length: draw(4) }, place).filter((each) => !kept.has(idOf(each)));
    const next = new Map([...model, ...committed.map((each) => [idOf(each), each] as const)]);
    for (const each of removed) next.delete(idOf(each));
    const lacking = (one: typeof model, other: typeof model) =>
      inOrder([...one.values()].filter((each) => other.get(idOf(each))?.offset !== each.offset));
    const change = changeOffsets(table, committed, removed) ?? { table, before: [], after: [] };
    assert.equal([change.before, change.after], [lacking(model, next), lacking(next, model)]);
    assert.equal(listOffsets(table), inOrder(model.values()));
    [table, model] = [change.table, next];
    assert.is(table.size, model.size);
    for (const each of [...committed, ...removed]) assert.equal(findOffset(table, each), model.get(idOf(each)));
  }
  assert.ok(table.buckets.length >= 16, 'it has grown');
});

/** Commits and deletions in three groups. One of them outgrows the number of shards. */
function run() {
  const random = createRandom(2);
  const draw = (below: number) => drawInteger(random, 0, below);
  const machine = createMetadataMachine();
  let index = 0;
  const apply = (type: string, data: object) => {
    index += 1;
    machine.begin();
    machine.useRules(14);
    machine.apply(Buffer.from(JSON.stringify({ type, data, timestamp: index })), { index });
    machine.end();
  };
  const create = (name: string, partitions: number) =>
    apply('create_topic', { name, partitions, replicationFactor: 1 });
  apply('register_broker', { id: 1, addr: 'broker:9092' });
  create('wide', 6_000);
  apply('commit_offsets', {
    groupId: 'g0',
    offsets: Array.from({ length: 6_000 }, (_, partition) => ({ topic: 'wide', partition, offset: 1 })),
  });
  for (let step = 0; step < 600; step += 1) {
    const topic = `t${draw(12)}`;
    const offsets = Array.from({ length: 1 + draw(5) }, () => ({ topic, partition: draw(70), offset: step }));
    const kind = draw(20);
    if (kind === 0) apply('delete_topic', { name: topic });
    else if (kind < 4) create(topic, 70);
    else apply(kind < 6 ? 'delete_offsets' : 'commit_offsets', { groupId: `g${draw(3)}`, offsets });
  }
  return machine;
}

test('the digest and the snapshot are those of release cb6b2e9a, and the index follows', () => {
  const machine = run();
  const bytes = joinBytes(machine.capture().serialize());
  assert.equal(
    [machine.digest(), createHash('sha256').update(bytes).digest('hex')],
    [
      'd31e96fd686838daa003943f0e0c9cdf41fa252a0eed1f2145a894ffaaffc669',
      'e7ebc3d2484abc161c0dc270ec851e0aee26e3a0942bb3cb471eaaf77e880a8d',
    ],
  );
  assert.equal(findViolations(machine.image(), machine.indexes()), []);
});

test.run();
