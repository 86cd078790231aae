/**
 * Compares every operation on groups with a model of Kafka's rules that is as plain as possible, and checks the
 * invariants after each. Then it replays them in other batches and through snapshots.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { modelAnswerOf } from '../model-answer.ts';
import { listGroups } from '../../../src/metadata/groups/group-image.ts';
import { createMetadataMachine, type MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { canonicalJson, joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { createTester, encodeJson } from '../metadata-tester.ts';
import type { ResolvedOperation } from './arbitrary-groups.ts';
import { anyGroupHistory, resolve, TOPICS } from './arbitrary-groups.ts';
import { NaiveGroups, type GroupOperation, type NaiveAnswer } from './naive-groups.ts';

const test = suite('groups: model');

const CREATIONS = [
  { type: 'register_broker', data: { id: 1, addr: 'host:1' }, timestamp: 0 },
  ...Object.entries(TOPICS).map(([name, partitions]) => ({
    type: 'create_topic',
    data: { name, partitions, replicationFactor: 1 },
    timestamp: 0,
  })),
];

/** The dumped state in the form of the model. */
function modelled(machine: MetadataMachine): unknown {
  const groups = listGroups(machine.image()).map(({ group }) => {
    const { groupId, state, stateSince, protocolType, protocol, generation, leader } = group;
    const members = [...group.members];
    const idsOf = (ready: boolean): string[] =>
      members.filter((member) => member.ready === ready).map(({ memberId }) => memberId);
    const modelledGroup = {
      state,
      since: stateSince,
      protocolType: protocolType === '' ? null : protocolType,
      protocolName: protocol === '' ? null : protocol,
      generation,
      leader: leader === '' ? null : leader,
      members: members.map(({ ready: _, ...member }) => member),
      awaitingJoin: state === 'PreparingRebalance' ? idsOf(true) : [],
      pendingSync: state === 'PreparingRebalance' ? [] : idsOf(false),
      offsets: Object.fromEntries(
        (machine.dump().groups?.[groupId]?.offsets ?? []).map(({ topic, partition, ...offset }) => [
          `${topic}:${partition}`,
          offset,
        ]),
      ),
    };
    return [groupId, modelledGroup] as const;
  });
  return Object.fromEntries(groups);
}

/** Sorts each group by the order of members, which both sides keep. */
function comparable(groups: NaiveGroups['groups']): unknown {
  return Object.fromEntries(
    Object.entries(groups).map(([groupId, group]) => {
      const inOrder = (ids: readonly string[]): string[] =>
        group.members.map(({ memberId }) => memberId).filter((id) => ids.includes(id));
      const pendingSync = inOrder(group.pendingSync);
      return [groupId, { ...group, awaitingJoin: inOrder(group.awaitingJoin), pendingSync }];
    }),
  );
}

function outcomesOf({ type, data }: GroupOperation, answer: NaiveAnswer, { groups }: NaiveGroups): string[] {
  const outcome = `${type} ${'code' in answer ? answer.code : 'accepted'}`;
  // A new member has joined a stable group without changing its state.
  const isPlaceTaken = type === 'join_group' && data.memberId === '' && groups[data.groupId]?.state === 'Stable';
  return isPlaceTaken && 'value' in answer ? [outcome, 'a place taken by another'] : [outcome];
}

test('each operation answers and changes what Kafka would', async () => {
  const seen = new Map<string, number>();
  const note = (what: string): void => {
    seen.set(what, (seen.get(what) ?? 0) + 1);
  };
  await fc.assert(
    fc.property(anyGroupHistory, (history) => {
      const tester = createTester();
      for (const creation of CREATIONS) tester.applyAny(creation);
      const model = new NaiveGroups(TOPICS);
      let now = 0;
      for (const drawn of history) {
        now = Math.max(0, now + drawn.passedMs);
        const operation = resolve(drawn, model, now);
        const shown = JSON.stringify(operation);
        const before = canonicalJson(tester.machine.dump().groups ?? {});
        const answer = tester.applyAny(operation);
        const hasChanged = canonicalJson(tester.machine.dump().groups ?? {}) !== before;
        const changes = tester.machine.takeChanges().length;
        if (operation.type !== 'delete_topic') assert.is(changes, hasChanged ? 1 : 0, shown);
        if (operation.type === 'delete_topic') {
          if ('value' in answer) model.deleteTopic(operation.data.name);
        } else {
          const expected = model.apply(operation, tester.index);
          assert.is(canonicalJson(modelAnswerOf(answer)), canonicalJson(expected), shown);
          outcomesOf(operation, expected, model).forEach(note);
        }
        assert.is(canonicalJson(modelled(tester.machine)), canonicalJson(comparable(model.groups)), shown);
        for (const { state } of Object.values(model.groups)) note(state);
      }
    }),
    { numRuns: 50, seed: 1 },
  );
  const expected = [
    ...['join_group', 'sync_group', 'leave_group', 'commit_offsets', 'delete_offsets', 'delete_group'].map(
      (type) => `${type} accepted`,
    ),
    ...['expire_group_members', 'complete_rebalance', 'expire_offsets'].map((type) => `${type} accepted`),
    ...['InvalidArgument', 'UnknownMember'].map((code) => `join_group ${code}`),
    ...['UnknownMember', 'IllegalGeneration', 'RebalanceInProgress'].map((code) => `sync_group ${code}`),
    ...['GroupNotFound', 'UnknownMember', 'IllegalGeneration'].map((code) => `commit_offsets ${code}`),
    ...['RebalanceInProgress', 'TopicNotFound', 'PartitionNotFound'].map((code) => `commit_offsets ${code}`),
    'a place taken by another',
    'Empty',
    'PreparingRebalance',
    'CompletingRebalance',
    'Stable',
    'delete_offsets GroupNotEmpty',
    'delete_group GroupNotEmpty',
    'complete_rebalance IllegalGeneration',
    'leave_group UnknownMember',
  ];
  assert.equal(
    expected.filter((what) => (seen.get(what) ?? 0) < 5),
    [],
    'each outcome came up at least five times',
  );
});

test('the same operations in other batches, and through a snapshot, give the same digest', async () => {
  await fc.assert(
    fc.property(anyGroupHistory, fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1 }), (history, sizes) => {
      const operations = resolveAll(history);
      const singly = createMetadataMachine();
      operations.forEach((operation, place) => applyBatch(singly, [operation], place + 1));

      let batched = createMetadataMachine();
      for (let start = 0, batch = 0; start < operations.length; batch += 1) {
        const size = sizes[batch % sizes.length] ?? 1;
        applyBatch(batched, operations.slice(start, start + size), start + 1);
        start += size;
        batched.digest();
        if (batch % 3 === 1) {
          const restored = createMetadataMachine();
          restored.restore(joinBytes(batched.capture().serialize()));
          assert.is(restored.digest(), batched.digest());
          batched = restored;
        }
      }
      assert.is(batched.digest(), singly.digest());
      assert.equal(joinBytes(batched.capture().serialize()), joinBytes(singly.capture().serialize()));
    }),
    { numRuns: 30, seed: 2 },
  );
});

/** Resolves the operations with the member ids that result when each is applied alone. */
function resolveAll(history: Parameters<typeof resolve>[0][]): (ResolvedOperation | (typeof CREATIONS)[number])[] {
  const model = new NaiveGroups(TOPICS);
  const operations: ReturnType<typeof resolveAll> = [...CREATIONS];
  let now = 0;
  for (const drawn of history) {
    now = Math.max(0, now + drawn.passedMs);
    const operation = resolve(drawn, model, now);
    operations.push(operation);
    if (operation.type === 'delete_topic') model.deleteTopic(operation.data.name);
    else model.apply(operation, operations.length);
  }
  return operations;
}

function applyBatch(machine: MetadataMachine, operations: readonly unknown[], firstIndex: number): void {
  machine.begin();
  operations.forEach((operation, place) => machine.apply(encodeJson(operation), { index: firstIndex + place }));
  machine.end();
}

test.run();
