/** Registering, updating and unregistering brokers: which requests are accepted, and their effect. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { OperationResult } from '../../src/metadata/operation-result.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import type { BrokerInfo } from '../../src/metadata/model.ts';
import { isAlive } from '../../src/metadata/model.ts';
import { joinBytes } from '../../src/consensus/state-machine/canonical-json.ts';
import { createTester, encodeJson, TIME } from './metadata-tester.ts';

const test = suite('metadata: brokers');

const NO_RESOURCES = {
  diskTotalBytes: 0,
  diskUsedBytes: 0,
  diskAvailableBytes: 0,
  networkBandwidthBytesPerSecond: 0,
  cpuCores: 0,
  memoryTotalBytes: 0,
  memoryUsedBytes: 0,
};

test('a registered broker is alive, has the times of its operation, and defaults for everything else', () => {
  const tester = createTester();
  const expected = {
    id: 7,
    addr: 'localhost:9092',
    status: 'alive',
    resources: { ...NO_RESOURCES, cpuCores: 2.5 },
    rack: '',
    registeredAt: TIME,
    lastHeartbeat: TIME,
    brokerEpoch: 1,
  };
  assert.equal(
    tester.accept('register_broker', { id: 7, addr: 'localhost:9092', resources: { cpuCores: 2.5 } }),
    expected,
  );
  assert.equal(tester.ask('get_broker', { id: 7 }), expected);
  assert.is(tester.ask('get_broker', { id: 8 }), undefined);
});

test('an id is registered once, and again after it was unregistered', () => {
  const tester = createTester(1);
  assert.is(tester.reject('register_broker', { id: 1, addr: 'other:1' }), 'BrokerExists');
  tester.accept('unregister_broker', { id: 1 });
  assert.is(tester.reject('unregister_broker', { id: 1 }), 'BrokerNotFound');
  tester.accept('register_broker', { id: 1, addr: 'other:1' });
});

test('the epoch of a broker is the log index of its registration', () => {
  const tester = createTester(2);
  tester.reject('register_broker', { id: 1, addr: 'a:1' });
  const registered = tester.accept('register_broker', { id: 3, addr: 'a:1', incarnationId: 'first' }) as BrokerInfo;
  assert.equal([registered.brokerEpoch, registered.incarnationId], [4, 'first']);
  const updated = tester.accept('update_broker', { id: 3, change: { rack: 'r' } }) as BrokerInfo;
  assert.equal([updated.brokerEpoch, updated.incarnationId], [4, 'first']);
  assert.not('incarnationId' in (tester.ask('get_broker', { id: 1 }) as BrokerInfo));
  tester.accept('unregister_broker', { id: 3 });
  assert.is((tester.accept('register_broker', { id: 3, addr: 'a:1' }) as BrokerInfo).brokerEpoch, 7);
});

test('malformed ids, addresses, racks, resources and incarnations are refused', () => {
  const tester = createTester();
  for (const id of [0, -1, 1.5, 2 ** 31, Number.NaN]) {
    assert.is(tester.reject('register_broker', { id, addr: 'a:1' }), 'InvalidArgument', String(id));
  }
  const addresses = ['', 'a', 'a:', ':1', 'a:0', 'a:65536', 'a b:1', 'a:1x', '::1:9092', `${'a'.repeat(257)}:9092`];
  for (const addr of addresses) {
    assert.is(tester.reject('register_broker', { id: 1, addr }), 'InvalidArgument', addr);
  }
  assert.is(tester.reject('register_broker', { id: 1, addr: 'a:1', rack: 'r'.repeat(256) }), 'InvalidArgument');
  for (const incarnationId of ['', 'i'.repeat(256), 1 as unknown as string]) {
    assert.is(tester.reject('register_broker', { id: 1, addr: 'a:1', incarnationId }), 'InvalidArgument');
  }
  for (const cpuCores of [-1, Number.POSITIVE_INFINITY]) {
    assert.is(tester.reject('register_broker', { id: 1, addr: 'a:1', resources: { cpuCores } }), 'InvalidArgument');
  }
});

test('host names, IPv4 and bracketed IPv6 addresses are accepted', () => {
  const tester = createTester();
  ['kafka-0.kafka:9092', '10.0.0.1:65535', '[::1]:1', '[fe80::1%eth0]:9092'].forEach((addr, place) => {
    tester.accept('register_broker', { id: place + 1, addr });
  });
});

test('an update changes only the members that it names, and merges resources', () => {
  const tester = createTester(1);
  tester.accept('update_broker', { id: 1, change: { resources: { cpuCores: 4 }, rack: 'r1' } });
  const value = tester.accept('update_broker', {
    id: 1,
    change: { status: 'draining', lastHeartbeat: 5, resources: { memoryUsedBytes: 9 } },
  });
  assert.equal(value, {
    id: 1,
    addr: 'broker-1:9092',
    status: 'draining',
    resources: { ...NO_RESOURCES, cpuCores: 4, memoryUsedBytes: 9 },
    rack: 'r1',
    registeredAt: TIME,
    lastHeartbeat: 5,
    brokerEpoch: 1,
  });
  assert.is(tester.reject('update_broker', { id: 2, change: {} }), 'BrokerNotFound');
});

test('an update that changes nothing keeps version and time of the metadata', () => {
  const tester = createTester(1);
  const { version } = tester.ask('metadata', {});
  tester.accept('update_broker', { id: 1, change: { status: 'alive', resources: {} } }, TIME + 1);
  assert.is(tester.ask('metadata', {}).version, version);
  tester.accept('update_broker', { id: 1, change: { status: 'dead' } }, TIME + 2);
  assert.is(tester.ask('metadata', {}).version, version + 1);
  assert.is(tester.ask('metadata', {}).lastModified, TIME + 2);
});

test('the time of the metadata never decreases', () => {
  const tester = createTester();
  tester.accept('register_broker', { id: 1, addr: 'a:1' }, 50);
  tester.accept('register_broker', { id: 2, addr: 'a:2' }, 40);
  assert.is(tester.ask('metadata', {}).lastModified, 50);
});

test('replicas of an unregistered broker stay offline until it is registered again', () => {
  const tester = createTester(3);
  for (const [name, replicas] of [
    ['both', [2, 3]],
    ['alone', [2]],
  ] as const) {
    const shape = { partitions: 1, replicationFactor: replicas.length, assignment: [replicas] };
    tester.accept('create_topic', { name, ...shape });
  }
  const shown = (): unknown =>
    ['both', 'alone'].map((topic) => {
      const partition = must(tester.ask('get_partition', { topic, partition: 0 }), topic);
      return [partition.leader, partition.replicas, partition.isr, partition.offlineReplicas];
    });
  assert.equal(shown(), [
    [2, [2, 3], [2, 3], []],
    [2, [2], [2], []],
  ]);
  tester.accept('unregister_broker', { id: 2 });
  const without = [
    [3, [2, 3], [3], [2]],
    [0, [2], [2], [2]],
  ];
  assert.equal(shown(), without);
  const restored = createMetadataMachine();
  restored.restore(joinBytes(tester.machine.capture().serialize()));
  assert.is(restored.digest(), tester.machine.digest());
  tester.accept('register_broker', { id: 2, addr: 'a:2' });
  assert.equal(shown(), [
    [3, [2, 3], [3], []],
    [2, [2], [2], []],
  ]);
});

test('earlier rules do not unregister a broker that has replicas', () => {
  const machine = createMetadataMachine();
  const apply = (index: number, type: string, data: object): OperationResult => {
    machine.begin();
    const answer = machine.apply(encodeJson({ type, data }), { index });
    machine.end();
    return answer;
  };
  apply(1, 'register_broker', { id: 1, addr: 'a:1' });
  apply(2, 'create_topic', { name: '__cluster_metadata', partitions: 1, replicationFactor: 1 });
  const refused = apply(3, 'unregister_broker', { id: 1 });
  assert.is('error' in refused && refused.error.code, 'InvalidAssignment');
  const unknown = apply(4, 'elect_leaders', {
    kind: 'preferred',
    partitions: [{ topic: '__cluster_metadata', partition: 1 }],
  });
  assert.is('error' in unknown && unknown.error.code, 'InvalidArgument');
});

test('brokers are listed by id, as numbers', () => {
  const tester = createTester();
  for (const id of [10, 9, 100, 1]) tester.accept('register_broker', { id, addr: 'a:1' });
  assert.equal(
    tester.ask('list_brokers', {}).map((broker) => broker.id),
    [1, 9, 10, 100],
  );
});

test('whether a broker counts as alive depends on its status and its last heartbeat', () => {
  const broker = createTester(1).ask('get_broker', { id: 1 }) as BrokerInfo;
  assert.ok(isAlive(broker, 10, TIME + 9));
  assert.not(isAlive(broker, 10, TIME + 10));
  assert.ok(isAlive({ ...broker, lastHeartbeat: Date.now() }, 3_600_000));
  assert.not(isAlive({ ...broker, lastHeartbeat: 1 }, 3_600_000));
  assert.not(isAlive({ ...broker, status: 'draining' }, 10, TIME));
  assert.ok(isAlive({ ...broker, supervised: true }, 10, TIME + 10), 'silence would have fenced it');
});

test.run();
