/**
 * Many operations, each within its limits, can together create a very large record. A JavaScript text ends at 512 MiB,
 * so large records are written in parts. Large records in the older format without parts are read as well.
 * @proof Its records are longer than a text of JavaScript may be.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_BROKER_ID, MAX_PARTITIONS_PER_TOPIC, MAX_REPLICATION_FACTOR } from '../../../src/metadata/limits.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { joinBytes, readLines } from '../../../src/consensus/state-machine/canonical-json.ts';
import { sealUnaddressed } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import type { Session } from '../../../src/consensus/state-machine/session-table.ts';
import { sessionsFromLines, sessionTexts } from '../../../src/consensus/state-machine/session-table.ts';
import { BOOTSTRAP } from '../../consensus/state-machine/replicated-tester.ts';
import { encodeJson } from '../metadata-tester.ts';
import { assertReadable } from './every-reader.ts';
import { machineWithGroup } from './large-group.ts';

const test = suite('metadata: large records');

test('a group with a lot of member metadata is written as several records', () => {
  const members = 600;
  const length = 65_536;
  const protocols = [{ name: 'x', metadata: 'm'.repeat(length) }];
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
  // An id of digits comes before all other keys in an object.
  const joining = { groupId: '5', memberId: '', protocolType: 'consumer', protocols, ...times };
  const machine = machineWithGroup(joining, members, (member, place) => ({ ...member, memberId: `m-${place}` }));
  const snapshot = joinBytes(machine.capture().serialize());
  const longest = Math.max(...Array.from(readLines(snapshot), ({ length }) => length));
  assert.ok(longest < (members * length) / 2, `a line of ${longest} characters`);
  const restored = createMetadataMachine();
  restored.restore(snapshot);
  assert.is(restored.dump().groups?.['5']?.members.length, members);
  assert.is(restored.digest(), machine.digest());
});

for (const [most, brokers, shape] of [
  ['partitions of a topic', 1, { partitions: MAX_PARTITIONS_PER_TOPIC, replicationFactor: 1 }],
  ['replicas of a partition', MAX_REPLICATION_FACTOR, { partitions: 1, replicationFactor: MAX_REPLICATION_FACTOR }],
] as const) {
  test(`every reader accepts the most ${most}`, async () => {
    const machine = createMetadataMachine();
    const state = createReplicatedState(machine, BOOTSTRAP);
    const registered = Array.from({ length: brokers }, (_, place) => {
      return { type: 'register_broker', data: { id: MAX_BROKER_ID - place, addr: 'host:1' } };
    });
    const created = { type: 'create_topic', data: { name: 't', ...shape } };
    for (const operations of [registered, [created]]) {
      const payloads = operations.map((operation) => sealUnaddressed(encodeJson(operation)));
      state.applyRuns([{ firstIndex: state.appliedIndex + 1, term: 1, ...packPayloads(payloads) }]);
    }
    assert.is(Object.keys(machine.dump().partitions).length, shape.partitions);
    await assertReadable(state, machine);
  });
}

test('a session with long answers takes several lines', () => {
  const result = 'r'.repeat(30_000_000);
  const answers = new Map([4, 5, 6, 7].map((sequence) => [sequence, { fingerprint: 1, index: sequence, result }]));
  const counts = { openedIndex: 1, usedIndex: 7, lowestUnanswered: 4 };
  const sessions: Session[] = [
    { id: 'a', ...counts, answers },
    { id: 'b', ...counts, answers: new Map() },
  ];
  const lines = [...sessionTexts(sessions, '\n')].join('').trimEnd().split('\n');
  assert.is(lines.length, 3);
  const read = sessionsFromLines(lines).map((session) => ({ ...session, answers: new Map(session.answers) }));
  assert.equal(read, sessions);
});

test.run();
