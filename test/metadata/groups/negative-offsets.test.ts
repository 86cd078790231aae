/** Committed offsets may be negative from version 10 of the rules on. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { sealEnvelope, sealOpening, sealRules } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { sessionOfUuid } from '../../../src/consensus/state-machine/request-id.ts';
import { encodeJson } from '../metadata-tester.ts';

const test = suite('negative offsets');

const session = sessionOfUuid('00000000-0000-4000-8000-000000000001');
const BOOTSTRAP = { voters: [{ id: 1, incarnation: 'a' }], learners: [] };
const COMMIT = { groupId: 'g', offsets: [{ topic: 't', partition: 0, offset: -2 }] };
const OPERATIONS = Object.entries({
  register_broker: { id: 1, addr: 'a:1' },
  create_topic: { name: 't', partitions: 1, replicationFactor: 1 },
  init_producer: { transactionalId: 'x', timeoutMs: 1_000, unusedProducerId: 7 },
  commit_offsets: COMMIT,
  add_offsets_to_transaction: { transactionalId: 'x', producerId: 7, producerEpoch: 0, ...COMMIT },
}).map(([type, data], place) =>
  sealEnvelope(
    { session, sequence: place + 1, lowestUnanswered: 1, fingerprint: place },
    encodeJson({ type, data, timestamp: 1 }),
  ),
);

for (const [rules, code] of [
  [9, 'InvalidArgument'],
  [10, undefined],
] as const) {
  test(`under rules ${rules} they are ${code === undefined ? 'stored, also in snapshots' : 'refused'}`, () => {
    const state = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
    const payloads = packPayloads([sealOpening(session, 0), sealRules(rules), ...OPERATIONS]);
    const answers = state.applyRuns([{ firstIndex: 1, term: 1, ...payloads }]).slice(-2);
    assert.equal(
      answers.map(({ result }) => (result as { error?: { code: string } }).error?.code),
      [code, code],
    );
    const captured = state.capture();
    const copy = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
    assert.ok(copy.restore(joinBytes(captured.serialize()), captured.description));
    assert.is(copy.digest(), state.digest());
  });
}

test.run();
