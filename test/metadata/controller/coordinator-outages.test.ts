/** The timers that Kafka keeps in a coordinator, while that broker is down, paused or replaced. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { chooseCoordinator } from '../../../src/metadata/coordinator-choice.ts';
import { ControllerTester } from './controller-tester.ts';

const test = suite('controller: outages of coordinators');

const MEMBER = { groupId: 'g', sessionTimeoutMs: 6_000, rebalanceTimeoutMs: 6_000 };
const CLIENT = { client: { id: 'biller', host: '/127.0.0.1' } };

function start(ids: readonly number[], origin: string): ControllerTester {
  const tester = new ControllerTester(0, { initial: ids, added: [9] }[origin] ?? [0]);
  for (const id of ids) tester.write('register_broker', { id, addr: `localhost:${id}`, logsId: 'logs' });
  tester.beatFor(1, ids);
  return tester;
}

/** The member never syncs, so both its session and the rebalance can time out. */
function joinClassic(tester: ControllerTester, sender: Partial<typeof CLIENT> = CLIENT): void {
  const protocols = [{ name: 'x', metadata: '' }];
  tester.write('join_group', { ...MEMBER, ...sender, memberId: '', protocolType: 'consumer', protocols });
}

function joinConsumer(tester: ControllerTester): void {
  tester.write('consumer_group_heartbeat', { ...MEMBER, ...CLIENT, memberId: 'm', memberEpoch: 0, topics: ['t'] });
}

function countMembers({ metadata }: ControllerTester): number | undefined {
  return metadata.ask('describe_group', { groupId: 'g' })?.members.length;
}

for (const [type, join] of Object.entries({ classic: joinClassic, consumer: joinConsumer }))
  test(`where no broker can run, a member of a ${type} group expires despite stored brokers`, () => {
    const tester = start([1, 2], 'stored');
    join(tester);
    tester.pass(5_900);
    assert.is(countMembers(tester), 1);
    tester.pass(200);
    assert.is(countMembers(tester), 0);
  });

for (const origin of ['initial', 'added']) {
  for (const [type, join] of Object.entries({ classic: joinClassic, consumer: joinConsumer })) {
    test(`${origin} brokers: a member of a ${type} group gets one whole session after an outage`, () => {
      const tester = start([1], origin);
      join(tester);
      tester.pass(60_000);
      tester.write('register_broker', { id: 1, addr: 'localhost:1', logsId: 'logs', incarnationId: 'restarted' });
      tester.beatFor(1, [1]);
      tester.beatFor(5_900, [1]);
      assert.is(countMembers(tester), 1);
      tester.beatFor(200, [1]);
      assert.is(countMembers(tester), 0);
    });
  }

  for (const isCoordinator of [true, false]) {
    test(`${origin} brokers: a pause of ${isCoordinator ? 'the coordinator delays' : 'another broker does not delay'} the expiry`, () => {
      const tester = start([1, 2], origin);
      const coordinator = chooseCoordinator('g', [tester.broker(1), tester.broker(2)], [1, 2])?.id;
      const running = [1, 2].filter((id) => (id === coordinator) !== isCoordinator);
      joinClassic(tester);
      tester.beatFor(isCoordinator ? 14_900 : 5_900, running);
      assert.is(countMembers(tester), 1);
      tester.beatFor(200, running);
      assert.is(countMembers(tester), 0);
    });
  }

  test(`${origin} brokers: a sole broker removes an overdue member when its pause ends`, () => {
    const tester = start([1], origin);
    joinClassic(tester);
    tester.pass(12_000);
    assert.is(countMembers(tester), 1);
    tester.beatFor(1_100, [1], 100);
    assert.is(countMembers(tester), 0);
  });

  test(`${origin} brokers: a member that uses the store's API expires without any broker`, () => {
    const tester = start([1], origin);
    joinClassic(tester, {});
    tester.pass(6_100);
    assert.is(countMembers(tester), 0);
  });

  test(`${origin} brokers: old offsets and transactional ids expire only once a broker is back`, () => {
    const tester = start([1], origin);
    const { metadata } = tester;
    tester.write('create_topic', { name: 't', partitions: 1, replicationFactor: 1 });
    const offsets = [{ topic: 't', partition: 0, offset: 1 }];
    metadata.applyAny({ type: 'commit_offsets', data: { groupId: 'g', offsets }, timestamp: 1 });
    const producer = { transactionalId: 'p', timeoutMs: 1_000, unusedProducerId: 1 };
    metadata.applyAny({ type: 'init_producer', data: producer, timestamp: 1 });
    const count = (): number[] => [
      metadata.ask('fetch_offsets', { groupId: 'g' }).length,
      metadata.ask('list_transactions', {}).length,
    ];
    tester.pass(3_700_000);
    assert.equal(count(), [1, 1]);
    tester.beatFor(3_700_000, [1]);
    assert.equal(count(), [0, 0]);
  });
}

test.run();
