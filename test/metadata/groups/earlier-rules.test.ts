/** What rules 11 have changed in groups, and that entries of rules 10 keep their results. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { encodeJson } from '../metadata-tester.ts';

const test = suite('groups: rules 10 and 11');

type Step = readonly [type: string, data: object];

const SETUP: readonly Step[] = [
  ['register_broker', { id: 1, addr: 'a:1' }],
  ['create_topic', { name: 't', partitions: 2, replicationFactor: 1 }],
];
const join = (memberId: string, more: object = {}): Step => {
  const times = { sessionTimeoutMs: 1_000, rebalanceTimeoutMs: 1_000 };
  const protocols = [{ name: 'x', metadata: '' }];
  return ['join_group', { memberId, isNew: true, protocolType: 'consumer', protocols, ...times, ...more }];
};
const reader = (memberId: string, topic: string): Step => {
  const protocols = [{ name: 'range', metadata: JSON.stringify({ topics: [topic] }) }];
  return join(memberId, { protocols, client: { id: 'c', host: '/h' } });
};
const beat = (memberId: string, more: object = {}): Step => [
  'consumer_group_heartbeat',
  { memberId, topics: ['t'], ...more },
];

/** The last error, or the group in short. Checks that a snapshot keeps the state. */
function outcomeOf(rules: number, steps: readonly Step[]): string {
  const machine = createMetadataMachine();
  machine.begin();
  machine.useRules(rules);
  const answers = [...SETUP, ...steps].map(([type, data], place) =>
    machine.apply(encodeJson({ type, data: { groupId: 'g', ...data }, timestamp: 1 }), { index: place + 1 }),
  );
  machine.end();
  const restored = createMetadataMachine();
  restored.restore(joinBytes(machine.capture().serialize()));
  assert.is(restored.digest(), machine.digest());
  const last = must(answers.at(-1), 'an answer');
  if ('error' in last) return last.error.code;
  const { generation, members } = must(Object.values(machine.dump().groups ?? {})[0], 'a group');
  const shown = members.map(
    ({ memberId, client, consumer }) =>
      `${memberId}${client?.host ?? ''}${Object.values(consumer?.target ?? {}).join()}`,
  );
  return [generation, ...shown].join(' ');
}

const CASES: readonly (readonly [what: string, steps: readonly Step[], before: string, since: string])[] = [
  ['a long id', [join('a', { groupId: 'g'.repeat(256) })], 'InvalidArgument', '1 a'],
  ['a host', [join('a', { client: { id: 'c', host: '/h' } })], '1 a', '1 a/h'],
  ['a reserved id', [['reserve_member', join('a')[1]]], 'UnknownOperation', '0'],
  [
    'the topics with which a generation began',
    [
      reader('a', 't'),
      reader('b', 'other'),
      reader('a', 'other'),
      reader('c', 't'),
      ['delete_offsets', { offsets: [{ topic: 't', partition: 0 }], byGeneration: true }],
    ],
    'GroupNotEmpty',
    '2 a/h b/h c/h',
  ],
  [
    'a late static member',
    [join('a', { instanceId: 'i' }), join('b'), ['complete_rebalance', { generation: 1, phase: 'join' }]],
    '2 b',
    '2 a b',
  ],
  ['a consumer that leaves', [beat('a'), beat('b'), beat('b', { memberEpoch: -1 })], '4 a0,1', '4 a0'],
  ['a consumer without topics', [beat('a', { topics: [] })], '2 a', '1 a'],
  [
    'static members and ranges',
    [beat('a', { assignor: 'range' }), beat('b', { instanceId: 'i' })],
    '3 a0 b1',
    '3 a1 b0',
  ],
  ['forbidden topics', [beat('a', { topics: [], pattern: 't', permitted: [] })], '2 a0,1', '2 a'],
];

for (const [what, steps, ...expected] of CASES) {
  test(what, () => assert.equal([outcomeOf(10, steps), outcomeOf(11, steps)], expected));
}

test.run();
