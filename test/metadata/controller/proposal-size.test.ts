/** All proposals of the controller fit into one operation each, however many brokers and members there are. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { createController } from '../../../src/metadata/controller/controller.ts';
import {
  MAX_GROUP_MEMBERS,
  MAX_GROUP_NAME_LENGTH,
  MAX_SESSION_TIMEOUT_MS,
  MIN_SESSION_TIMEOUT_MS,
} from '../../../src/metadata/limits.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import type { BrokerInfo } from '../../../src/metadata/model.ts';
import type { HostedController } from '../../../src/consensus/state-machine/hosted-controller.ts';
import { encodeJson } from '../metadata-tester.ts';
import { machineWithGroup } from '../limits/large-group.ts';

const test = suite('controller: size of proposals');

const BROKERS = 10_000;
const RESOURCE = 0.12345678901234566;

/** Applies proposals until there are no more. Returns the number of operations. */
function settle(controller: HostedController, machine: MetadataMachine, now: number): number {
  const moment = { now, unixMs: now, appliedIndex: 0 };
  let count = 0;
  for (let proposed = controller.takeProposals(moment); proposed.length > 0;) {
    machine.begin();
    for (const command of proposed) {
      count += 1;
      assert.ok(command.length <= clientLimits.maxOperationBytes, `an operation of ${command.length} bytes`);
      assert.ok('value' in machine.apply(command, { index: BROKERS + count }));
    }
    machine.end();
    proposed = controller.takeProposals(moment);
  }
  return count;
}

test('heartbeats of many brokers that all have new data', () => {
  const machine = createMetadataMachine();
  machine.begin();
  for (let id = 1; id <= BROKERS; id += 1) {
    machine.apply(encodeJson({ type: 'register_broker', data: { id, addr: 'a:1' }, timestamp: 1 }), { index: id });
  }
  machine.end();
  const controller = createController(machine, { brokerSessionTimeoutMs: 9_000 });
  const moment = { now: 0, unixMs: 0, appliedIndex: 0 };
  controller.lead(moment);
  const brokers = Object.values(machine.dump().brokers);
  const resources = Object.fromEntries(Object.keys(brokers[0]?.resources ?? {}).map((name) => [name, RESOURCE]));
  const beatOf = ({ id, brokerEpoch }: BrokerInfo) => ({ brokerId: id, brokerEpoch, resources });
  controller.onRequests(
    brokers.map((broker) => ({ type: 'broker_heartbeat', ...beatOf(broker) })),
    moment,
  );
  assert.ok(settle(controller, machine, 0) > 1);
  assert.ok(Object.values(machine.dump().brokers).every(({ supervised }) => supervised));
});

for (const [count, length] of [
  [MAX_GROUP_MEMBERS, 255],
  [20, MAX_GROUP_NAME_LENGTH],
] as const)
  test(`${count} members with ids of ${length} characters that all fall silent`, () => {
    const protocolType = '\u0000'.repeat(length);
    const times = { sessionTimeoutMs: MIN_SESSION_TIMEOUT_MS, rebalanceTimeoutMs: MAX_SESSION_TIMEOUT_MS };
    const joining = { groupId: 'g', memberId: '', protocolType, protocols: [{ name: 'x', metadata: '' }], ...times };
    const machine = machineWithGroup(joining, count, (member, place) => ({
      ...member,
      memberId: `${protocolType}-1700000000000-${place}`,
    }));
    const controller = createController(machine, { brokerSessionTimeoutMs: 9_000 });
    controller.lead({ now: 0, unixMs: 0, appliedIndex: 0 });
    for (let now = 0; now < 2_000; now += 100) settle(controller, machine, now);
    assert.equal(machine.dump().groups?.['g']?.members, []);
  });

test.run();
