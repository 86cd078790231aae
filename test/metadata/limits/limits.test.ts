/**
 * Every reader can read whatever an operation can store. The test applies operations at the limits of validation, in
 * sessions and under request ids, and then tries each way in which a state is copied to another place.
 * @proof It fills the metadata up to their limits.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import type { OperationResult } from '../../../src/metadata/operation-result.ts';
import { OPERATION_TYPES } from '../../../src/metadata/apply.ts';
import { createNewestMachine } from '../newest-machine.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { BOOTSTRAP, opening, seal } from '../../consensus/state-machine/replicated-tester.ts';
import { findViolations } from '../violations.ts';
import { drawOperation } from './drawn-operation.ts';
import { assertReadable } from './every-reader.ts';
import { knownValues } from './known-values.ts';

const test = suite('metadata: limits');

const HISTORIES = 18;
const STEPS = 80;
/** Attempts for each type, until one is accepted. */
const ATTEMPTS = 10;
const CHECKED_EVERY = 20;
const BEGINNING = [
  ...[1, 2, 3].map((id) => ({ type: 'register_broker', data: { id, addr: 'host:1' } })),
  { type: 'create_topic', data: { name: 't', partitions: 2, replicationFactor: 2 } },
  { type: 'create_topic', data: { name: 'none', partitions: 2, replicationFactor: 1, assignment: 'none' } },
];

/** A reset creates no record, and would remove those that later operations need. */
const DRAWN = OPERATION_TYPES.filter((type) => type !== 'reset_metadata');

/** Some types need a rare state, so those that are still missing get every other step of the later histories. */
function typesFor(seed: number, step: number, accepted: ReadonlyMap<string, number>): readonly string[] {
  const missing = seed > HISTORIES / 2 && step % 2 === 0 ? DRAWN.filter((each) => !accepted.has(each)) : [];
  return missing.length > 0 ? missing : DRAWN;
}

test('every reader accepts the results of operations at their limits', async () => {
  const accepted = new Map<string, number>();
  for (let seed = 1; seed <= HISTORIES; seed += 1) {
    const random = createRandom(seed);
    const machine = createNewestMachine();
    const state = createReplicatedState(machine, BOOTSTRAP);
    let sequence = 0;
    const apply = (command: string): OperationResult => {
      sequence += 1;
      // A third of them have an id of the longest kind.
      const requestId =
        sequence % 3 === 0 ? { requestId: `${sequence}`.padEnd(clientLimits.maxRequestIdBytes, '\u0000') } : {};
      const payload = seal({ session: 1, sequence, command, ...requestId });
      const [answer] = state.applyRuns([{ firstIndex: state.appliedIndex + 1, term: 1, ...packPayloads([payload]) }]);
      return answer?.result as OperationResult;
    };
    state.applyRuns([{ firstIndex: 1, term: 1, ...packPayloads([opening(1)]) }]);
    for (const operation of BEGINNING) assert.ok('value' in apply(JSON.stringify(operation)));
    for (let step = 1; step <= STEPS; step += 1) {
      const types = typesFor(seed, step, accepted);
      const type = types[drawInteger(random, 0, types.length)] ?? '';
      for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
        const command = drawOperation(machine, type, knownValues(machine, random), random);
        if (Buffer.byteLength(command) > clientLimits.maxOperationBytes || 'error' in apply(command)) continue;
        accepted.set(type, (accepted.get(type) ?? 0) + 1);
        break;
      }
      if (step % CHECKED_EVERY === 0) {
        assert.equal(findViolations(machine.image(), machine.indexes()), []);
        await assertReadable(state, machine);
      }
    }
  }
  assert.equal([...accepted.keys()].sort(), [...DRAWN].sort(), 'every operation was accepted');
});

test.run();
