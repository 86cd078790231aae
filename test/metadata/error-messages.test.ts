/** The store's error messages. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../src/consensus/raft/entries.ts';
import { sealRules } from '../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { refuseMalformed } from '../../src/metadata/apply.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { BOOTSTRAP, opening, seal } from '../consensus/state-machine/replicated-tester.ts';
import { anyHistory } from './arbitrary-operations.ts';
import { createTester } from './metadata-tester.ts';

const test = suite('metadata: error messages');

const CASES = [
  [
    { type: 'delete_topic', timestamp: 'now' },
    'operation.timestamp must be an integer from 0 to 9007199254740991, but got "now".',
  ],
  [{}, 'operation.type must be a string, but got undefined.'],
  [{ type: 'create_topics', data: { topics: 1 } }, 'topics must be an array of at most 10000 items, but got 1.'],
  [{ type: 'fly' }, 'Unknown operation "fly".'],
] as const;

test('a malformed operation gets the same message before the log and from the log', () => {
  const machine = createMetadataMachine();
  machine.begin();
  for (const [operation, message] of CASES) {
    assert.is(refuseMalformed(operation)?.message, message);
    const result = machine.apply(Buffer.from(JSON.stringify(operation)), { index: 1 });
    assert.is('error' in result && result.error.message, message);
  }
  machine.end();
});

test('the errors of generated operations end like one sentence', async () => {
  const messages = (await fc.sample(anyHistory, { numRuns: 30, seed: 1 })).flatMap((history) => {
    const tester = createTester();
    const results = history.map((operation) => tester.applyAny(operation));
    return results.flatMap((result) => ('error' in result ? [result.error.message] : []));
  });
  assert.ok(messages.length > 100);
  for (const message of messages) assert.match(message, /[^.?][.?]$/, message);
});

test('a snapshot that words nested errors differently restores to the digest of a replay', () => {
  const topics = [{ name: 'a', partitions: 1, replicationFactor: 1 }, { name: 'b' }];
  const offsets = [0, 9].map((partition) => ({ topic: 'a', partition, offset: 1 }));
  const writes = [
    { type: 'register_broker', data: { id: 1, addr: 'host:1' } },
    { type: 'create_topics', data: { topics } },
    { type: 'commit_offsets', data: { groupId: 'g', offsets } },
  ].map((operation, index) =>
    seal({ session: 1, sequence: index + 1, requestId: operation.type, command: JSON.stringify(operation) }),
  );
  const replayed = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  replayed.applyRuns([{ firstIndex: 1, term: 1, ...packPayloads([sealRules(NEWEST_RULES), opening(1), ...writes]) }]);

  const captured = replayed.capture();
  let snapshot = Buffer.concat([...captured.serialize()]).toString('latin1');
  for (const words of ['partitions must be an integer', 'Partition a:9 does not exist']) {
    assert.match(snapshot, words);
    snapshot = snapshot.replaceAll(words, words.toUpperCase());
  }
  const restored = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  assert.ok(restored.restore(Buffer.from(snapshot, 'latin1'), captured.description));
  assert.is(restored.digest(), replayed.digest());
});

test.run();
