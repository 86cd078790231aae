/**
 * New rules begin at one entry of the log. Earlier entries keep their answers, however often and from whichever point
 * the log is applied.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterError } from '../../src/base/errors/errors.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { packPayloads } from '../../src/consensus/raft/entries.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { canonicalJson, joinBytes } from '../../src/consensus/state-machine/canonical-json.ts';
import {
  sealEnvelope,
  sealOpening,
  sealRules,
  sealUnaddressed,
  type Result,
} from '../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState, type ReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { sessionOfUuid } from '../../src/consensus/state-machine/request-id.ts';
import { anyHistory } from '../metadata/arbitrary-operations.ts';
import { encodeJson } from '../metadata/metadata-tester.ts';

const test = suite('change of rules');

const SESSION = sessionOfUuid('00000000-0000-4000-8000-000000000001');
const BOOTSTRAP = { voters: [{ id: 1, incarnation: 'a' }], learners: [] };

const opened = (): ReplicatedState => {
  const state = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  apply(state, [sealOpening(SESSION, 0)]);
  return state;
};

function apply(state: ReplicatedState, payloads: readonly Uint8Array[]): Result[] {
  return state.applyRuns([{ firstIndex: state.appliedIndex + 1, term: 1, ...packPayloads(payloads) }]);
}

function restored(state: ReplicatedState): ReplicatedState {
  const captured = state.capture();
  const copy = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  assert.ok(copy.restore(joinBytes(captured.serialize()), captured.description));
  assert.is(copy.digest(), state.digest());
  return copy;
}

function write(operation: unknown, sequence: number): Uint8Array {
  const envelope = { session: SESSION, sequence, lowestUnanswered: 1, fingerprint: sequence };
  return sealEnvelope(envelope, encodeJson(operation));
}

const broker = (incarnationId: string) => ({ type: 'register_broker', data: { id: 1, addr: 'a:1', incarnationId } });
const drain = { type: 'update_broker', data: { id: 1, change: { status: 'draining' } } };

test('wherever the rules change, other batches and any snapshot give the same answers and state', async () => {
  let changed = 0;
  await fc.assert(
    fc.property(
      anyHistory,
      fc.nat(),
      fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1 }),
      (history, at, sizes) => {
        const writes = history.map((operation, place) => write(operation, place + 1));
        const entries = writes.toSpliced(at % (writes.length + 1), 0, sealRules(NEWEST_RULES));
        const whole = opened();
        const expected = apply(whole, entries);

        let cut = opened();
        const answers: Result[] = [];
        for (let start = 0, batch = 0; start < entries.length; batch += 1) {
          const size = sizes[batch % sizes.length] ?? 1;
          answers.push(...apply(cut, entries.slice(start, start + size)));
          start += size;
          cut = restored(cut);
        }
        assert.is(canonicalJson(answers), canonicalJson(expected));
        assert.is(cut.digest(), whole.digest());

        const before = opened();
        const first = [...apply(before, writes), ...apply(before, [sealRules(NEWEST_RULES)])];
        if (canonicalJson(first.map(codeOf)) !== canonicalJson(expected.map(codeOf))) changed += 1;
      },
    ),
    { numRuns: 40, seed: 3 },
  );
  assert.ok(changed > 0, 'in some of them the place of the change matters');
});

function codeOf({ result }: Result): string {
  return (result as { error?: { code: string } }).error?.code ?? '';
}

test('a broker that shuts down can register again at once, from the entry that introduces this rule on', () => {
  const state = opened();
  const refused = write(broker('second'), 3);
  const codes = (payloads: readonly Uint8Array[]): string[] => apply(state, payloads).map(codeOf);
  assert.equal(codes([write(broker('first'), 1), write(drain, 2), refused]), ['', '', 'BrokerExists']);
  const newRules = sealRules(1);
  assert.equal(codes([newRules, refused, write(broker('second'), 4)]), ['BrokerExists', ''], 'a repeat has its answer');
});

test('a topic can be created with described partitions from the entry that introduces this rule on', () => {
  const state = opened();
  const described = (name: string) => {
    const assignment = [{ replicas: [1], leader: 0, isr: [1] }];
    return { type: 'create_topic', data: { name, partitions: 1, replicationFactor: 1, assignment } };
  };
  const answers = apply(state, [
    write(broker('first'), 1),
    sealRules(6),
    write(described('early'), 2),
    sealRules(7),
    write(described('early'), 2),
    write(described('late'), 3),
  ]);
  assert.equal(answers.map(codeOf), ['', 'InvalidArgument', 'InvalidArgument', '']);
});

test('a write with a condition is refused before the entry that introduces this rule, and names the upgrade', () => {
  const state = opened();
  const conditional = { type: 'conditional_write', data: { operation: drain, expect: [{ field: 'rack', value: '' }] } };
  apply(state, [write(broker('first'), 1), sealRules(16)]);
  const [refused] = apply(state, [write(conditional, 2)]);
  assert.match(JSON.stringify(refused), /"UnknownOperation".*needs version 17 .* conclave upgrade/);
  // Release 1.2.0 has this result too, apart from the message, and both may apply one log on etcd.
  assert.not.match(JSON.stringify(refused), 'details');
  const answers = apply(state, [
    write(broker('second'), 3),
    sealRules(17),
    write(conditional, 2),
    write(conditional, 4),
  ]);
  assert.equal(answers.map(codeOf), ['BrokerExists', 'UnknownOperation', '']);
});

test('a repeated or older change of rules changes nothing', () => {
  const state = opened();
  apply(state, [sealRules(NEWEST_RULES)]);
  const digest = state.digest();
  apply(state, [sealRules(NEWEST_RULES), sealRules(0)]);
  assert.is(state.digest(), digest);
  assert.is.not(opened().digest(), digest, 'the version is part of the state');
});

test('no operation that a client sends can change the rules', () => {
  const state = opened();
  const digest = state.digest();
  const command = sealRules(NEWEST_RULES);
  apply(state, [sealUnaddressed(command), Uint8Array.of(...command, 0), command.subarray(0, 5)]);
  assert.is(state.digest(), digest);
});

const isUnsupported = ({ code, message, details }: ClusterError): boolean =>
  code === 'UnsupportedVersion' && /newer version of Conclave/.test(message) && details['version'] === NEWEST_RULES + 1;

test('unknown rules in the log or in a snapshot end the program', () => {
  assert.throws(() => apply(opened(), [sealRules(NEWEST_RULES + 1)]), isUnsupported);

  const machine = createMetadataMachine();
  machine.begin();
  machine.useRules(NEWEST_RULES);
  machine.end();
  const text = new TextDecoder().decode(joinBytes(machine.capture().serialize()));
  const newer = text.replace(`"rules":${NEWEST_RULES}`, `"rules":${NEWEST_RULES + 1}`);
  assert.is.not(newer, text);
  const other = createMetadataMachine();
  const digest = other.digest();
  assert.throws(() => {
    other.restore(new TextEncoder().encode(newer));
  }, isUnsupported);
  assert.is(other.digest(), digest);
});

test.run();
