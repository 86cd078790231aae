/** Streams groups: the topics that a topology needs, and how active and standby tasks reach their members. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import type { StreamsHeartbeat } from '../../../src/metadata/groups/operations.ts';
import { readersOf } from '../../../src/metadata/groups/readers.ts';
import {
  Status,
  type StreamsHeartbeatAnswer,
  type Subtopology,
  type Tasks,
} from '../../../src/metadata/groups/streams/model.ts';
import { planTopics } from '../../../src/metadata/groups/streams/topic-plan.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createTester, TIME, type MetadataTester } from '../metadata-tester.ts';
import { assignTasks } from '../../../src/metadata/groups/streams/task-assignor.ts';

const test = suite('groups: streams');
const groupId = 'counting';
const NO_TASKS: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

const internal = (name: string, partitions = 0) => ({ name, partitions, replicationFactor: 0, topicConfigs: [] });
const part = (subtopologyId: string, given: Partial<Subtopology>): Subtopology => ({
  subtopologyId,
  sourceTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  stateChangelogTopics: [],
  copartitioned: [],
  ...given,
});
const writer = part('0', { sourceTopics: ['lines'], repartitionSinkTopics: ['words'] });
const counter = part('1', { repartitionSourceTopics: [internal('words')], stateChangelogTopics: [internal('log')] });
const topology = { epoch: 0, subtopologies: [writer, counter] };

function prepared(topics = ['lines', 'words', 'log']): MetadataTester {
  const metadata = createTester(1);
  for (const name of topics) metadata.accept('create_topic', { name, partitions: 3, replicationFactor: 1 });
  return metadata;
}

/** A thread of an application, which does at once what it is told. */
class Thread {
  readonly id: string;
  readonly own: Partial<StreamsHeartbeat>;
  readonly #metadata: MetadataTester;
  epoch = 0;
  tasks = NO_TASKS;

  constructor(metadata: MetadataTester, id: string, own: Partial<StreamsHeartbeat> = {}) {
    this.#metadata = metadata;
    this.id = id;
    this.own = { processId: id, ...own };
  }

  request(more: Partial<StreamsHeartbeat> = {}): StreamsHeartbeat {
    return { groupId, memberId: this.id, memberEpoch: this.epoch, topology, tasks: this.tasks, ...this.own, ...more };
  }

  beat(more: Partial<StreamsHeartbeat> = {}, timestamp = TIME): StreamsHeartbeatAnswer {
    const answer = this.#metadata.accept(
      'streams_group_heartbeat',
      this.request(more),
      timestamp,
    ) as StreamsHeartbeatAnswer;
    this.epoch = Math.max(0, answer.memberEpoch);
    this.tasks = this.epoch === 0 ? NO_TASKS : (answer.tasks ?? this.tasks);
    return answer;
  }

  names(role: keyof Tasks): string[] {
    return this.tasks[role].flatMap(({ subtopologyId, partitions }) =>
      partitions.map((each) => `${subtopologyId}_${each}`),
    );
  }
}

const describe = (metadata: MetadataTester) => must(metadata.ask('describe_group', { groupId }), 'the group exists');
const codesOf = ({ status }: StreamsHeartbeatAnswer): number[] => status.map(({ statusCode }) => statusCode);

function settle(threads: readonly Thread[]): void {
  for (let round = 0; round < 4; round += 1) for (const thread of threads) thread.beat();
}

test('internal topics get the partitions of their inputs, or of the topics that they are joined with', () => {
  const sizes: Record<string, number> = { lines: 3, users: 5 };
  const plan = (...subtopologies: Subtopology[]): unknown => {
    const answer = planTopics({ epoch: 0, subtopologies }, (name) => sizes[name]);
    if ('error' in answer) return answer.error.details;
    const { missingTopics, problem } = answer.value;
    return [problem?.statusCode, ...missingTopics.map(({ name, partitions }) => `${name} ${partitions}`)];
  };
  const joined = { ...counter, sourceTopics: ['users'], copartitioned: [{ topics: ['users', 'words'] }] };
  const fixed = { repartitionSourceTopics: [internal('words', 7)] };
  assert.equal(plan(counter, writer), [Status.MISSING_INTERNAL_TOPICS, 'words 3', 'log 3']);
  assert.equal(plan(writer, joined), [Status.MISSING_INTERNAL_TOPICS, 'words 5', 'log 5']);
  assert.equal(plan(writer, { ...counter, ...fixed }), [Status.MISSING_INTERNAL_TOPICS, 'words 7', 'log 7']);
  assert.equal(plan(writer, { ...joined, ...fixed }), [Status.INCORRECTLY_PARTITIONED_TOPICS]);
  assert.equal(plan({ ...writer, stateChangelogTopics: [internal('users')] }), [Status.INCORRECTLY_PARTITIONED_TOPICS]);
  assert.equal(plan({ ...writer, sourceTopics: ['other'] }, counter), [Status.MISSING_SOURCE_TOPICS]);
  assert.equal(plan({ ...counter, repartitionSinkTopics: ['words'] }), { isTopology: true });
});

test('a group has tasks only once its topics exist and its first delay is over', () => {
  const metadata = prepared(['lines']);
  const one = new Thread(metadata, 'one', { firstDelayMs: 3_000 });
  assert.equal(codesOf(one.beat()), [Status.ASSIGNMENT_DELAYED, Status.MISSING_INTERNAL_TOPICS]);
  assert.is(describe(metadata).state, 'NotReady');
  for (const { name, partitions } of one.beat().missingTopics)
    metadata.accept('create_topic', { name, partitions, replicationFactor: 1 });
  assert.equal([codesOf(one.beat({}, TIME + 2_999)), one.tasks], [[Status.ASSIGNMENT_DELAYED], NO_TASKS]);
  assert.equal(codesOf(one.beat({}, TIME + 3_000)), []);
  assert.equal([describe(metadata).state, one.names('activeTasks').length], ['Stable', 6]);
  assert.equal([...readersOf(describe(metadata)).values()], new Array(6).fill('one'));
});

test('tasks are never at two places, and end up even and with their standbys on other processes', async () => {
  const steps = fc.array(fc.tuple(fc.nat(4), fc.constantFrom('beat', 'beat', 'beat', 'leave')), { maxLength: 30 });
  await fc.assert(
    fc.property(steps, fc.nat(2), (drawn, standbyReplicas) => {
      const metadata = prepared();
      const threads = [0, 1, 2, 3, 4].map(
        (n) => new Thread(metadata, `t${n}`, { processId: `p${n % 3}`, standbyReplicas }),
      );
      const differ = (names: string[]): void => assert.equal([...new Set(names)], names);
      const all = (role: keyof Tasks): string[] => threads.flatMap((each) => each.names(role));
      for (const [place, step] of [...drawn, [0, 'beat'] as const]) {
        const thread = must(threads[place], 'a thread');
        thread.beat(step === 'leave' && thread.epoch > 0 ? { memberEpoch: -1 } : {});
        differ(all('activeTasks'));
        differ(
          threads.flatMap((each) =>
            [...each.names('activeTasks'), ...each.names('standbyTasks')].map(
              (name) => `${each.own.processId ?? ''} ${name}`,
            ),
          ),
        );
      }
      const present = threads.filter(({ epoch }) => epoch > 0);
      settle(present);
      const counts = present.map((each) => each.names('activeTasks').length);
      const processes = new Set(present.map(({ own }) => own.processId)).size;
      assert.equal([describe(metadata).state, all('activeTasks').length], ['Stable', 6]);
      assert.ok(Math.max(...counts) - Math.min(...counts) <= 1);
      assert.is(all('standbyTasks').length, 3 * Math.min(standbyReplicas, processes - 1));
    }),
    { numRuns: 60 },
  );
});

test('members keep their tasks, and those of one that leaves go to their standbys', () => {
  const metadata = prepared();
  const threads = ['a', 'b', 'c'].map((id) => new Thread(metadata, id, { standbyReplicas: 1 }));
  settle(threads);
  const [leaver, ...others] = threads;
  const stateful = must(leaver, 'a thread')
    .names('activeTasks')
    .filter((name) => name.startsWith('1'));
  const expected = others.map((each) => [
    ...each.names('activeTasks'),
    ...each.names('standbyTasks').filter((name) => stateful.includes(name)),
  ]);
  assert.is(expected.flat().length, 5);
  leaver?.beat({ memberEpoch: -1 });
  settle(others);
  for (const [at, thread] of others.entries())
    assert.equal(
      expected[at]?.filter((name) => !thread.names('activeTasks').includes(name)),
      [],
    );
});

test('a task that changes its role never leaves its member', () => {
  const metadata = prepared();
  const [first, second] = ['a', 'b'].map((id) => new Thread(metadata, id, { standbyReplicas: 1 })) as [Thread, Thread];
  const stateful = (thread: Thread): number =>
    [...thread.names('activeTasks'), ...thread.names('standbyTasks')].filter((name) => name.startsWith('1')).length;
  settle([first]);
  second.beat();
  for (const thread of [first, second, first, second]) {
    thread.beat();
    assert.equal([stateful(first), stateful(second) >= 1], [3, true]);
  }
  first.beat({ memberEpoch: -1 });
  second.beat();
  assert.is(second.names('activeTasks').length, 6, 'its standbys need no revocation');
});

test('a heartbeat without news changes nothing, and brings the hosts only to a member that lacks them', () => {
  const metadata = prepared();
  const threads = ['a', 'b'].map((id) => new Thread(metadata, id, { userEndpoint: { host: id, port: 80 } }));
  settle(threads);
  const one = must(threads[0], 'a thread');
  const { groups } = metadata.machine.image();
  const { hosts, endpointEpoch, tasks } = one.beat();
  const counts = hosts?.map((each) => [
    each.userEndpoint.host,
    each.activePartitions.flatMap(({ partitions }) => partitions).length,
  ]);
  assert.equal(
    [tasks, counts],
    [
      null,
      [
        ['a', 3],
        ['b', 3],
      ],
    ],
  );
  assert.is(one.beat({ endpointEpoch }).hosts, null);
  assert.is(metadata.machine.image().groups, groups);
});

test('a demand to shut down reaches all members, and ends with the last', () => {
  const metadata = prepared();
  const one = new Thread(metadata, 'one');
  const other = new Thread(metadata, 'other');
  settle([one, other]);
  one.beat({ memberEpoch: -1, shutsDown: true });
  assert.equal(codesOf(other.beat()), [Status.SHUTDOWN_APPLICATION]);
  other.beat({ memberEpoch: -1 });
  assert.equal(codesOf(one.beat()), []);
});

test('a static member gets its tasks back without a new generation', () => {
  const metadata = prepared();
  const own = { instanceId: 'pod', processId: 'pod' };
  const first = new Thread(metadata, 'first', own);
  const next = new Thread(metadata, 'next', own);
  settle([first, new Thread(metadata, 'other')]);
  const { tasks, epoch } = first;
  assert.is(metadata.reject('streams_group_heartbeat', next.request()), 'MemberExists');
  first.beat({ memberEpoch: -2 });
  next.beat();
  assert.equal([next.tasks, next.epoch, describe(metadata).state], [tasks, epoch, 'Stable']);
});

test('a member with an earlier epoch may commit only for the tasks that it has had since then', () => {
  const metadata = prepared();
  const one = new Thread(metadata, 'one');
  one.beat();
  const generation = one.epoch;
  settle([one, new Thread(metadata, 'other')]);
  const outcomes = [0, 1, 2].map((partition) => {
    const offsets = [{ topic: 'words', partition, offset: 1 }];
    return 'value' in metadata.apply('commit_offsets', { groupId, memberId: 'one', generation, offsets });
  });
  assert.equal(
    outcomes,
    [0, 1, 2].map((task) => one.names('activeTasks').includes(`1_${task}`)),
  );
  assert.equal(new Set(outcomes).size, 2);
});

test('an empty group changes between classic and streams with its offsets, and keeps its topology', () => {
  const metadata = prepared();
  metadata.accept('commit_offsets', { groupId, offsets: [{ topic: 'lines', partition: 0, offset: 7 }] });
  const one = new Thread(metadata, 'one');
  const join = {
    groupId,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'stream', metadata: '' }],
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
  };
  one.beat();
  assert.is(metadata.reject('join_group', join), 'GroupNotFound');
  assert.is(metadata.reject('consumer_group_heartbeat', { groupId, memberId: 'm', topics: [] }), 'GroupNotFound');
  one.beat({ memberEpoch: -1 });
  const other = { topology: { epoch: 0, subtopologies: [writer] } };
  assert.is(metadata.reject('streams_group_heartbeat', one.request(other)), 'InvalidArgument');
  metadata.accept('join_group', join);
  assert.is(metadata.reject('streams_group_heartbeat', one.request()), 'GroupNotFound');
  assert.equal([describe(metadata).type, metadata.ask('fetch_offsets', { groupId })[0]?.offset], [undefined, 7]);
});

test('a snapshot contains everything', () => {
  const metadata = prepared();
  const own = {
    standbyReplicas: 1,
    userEndpoint: { host: 'h', port: 1 },
    clientTags: [{ key: 'zone', value: 'a' }],
    taskOffsets: [{ subtopologyId: '1', partition: 0, offset: 4 }],
  };
  const threads = ['a', 'b'].map((id) => new Thread(metadata, id, own));
  settle(threads);
  new Thread(metadata, 'c').beat({ shutsDown: true });
  threads[0]?.beat();
  new Thread(metadata, 'd').beat({ groupId: 'delayed', firstDelayMs: 5 });
  const bytes = joinBytes(metadata.machine.capture().serialize());
  const restored = createMetadataMachine();
  restored.restore(bytes);
  assert.is(restored.digest(), metadata.machine.digest());
  assert.equal(restored.query({ type: 'describe_group', groupId }), { value: describe(metadata) });
});

test('new members get tasks of every subtopology', () => {
  const workers = ['a', 'b'].map((memberId) => ({ memberId, processId: 'one', takesAll: false, former: {} }));
  const tasks = assignTasks(workers, Array(2).fill({ tasks: 2, standbys: 0 }));
  assert.equal(
    [...tasks.values()].map((own) => Object.values(own)),
    [
      [[0], [0]],
      [[1], [1]],
    ],
  );
});

test.run();
