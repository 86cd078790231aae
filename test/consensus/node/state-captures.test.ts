/** Stores that apply the same entries in different batches capture their states at the same index. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { AgreedIndex } from '../../../src/consensus/state-machine/agreed-index.ts';
import { sealUnaddressed } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { StateCaptures } from '../../../src/consensus/node/state-captures.ts';

const test = suite('state captures');

/** Its state is the number of applied entries. */
function createStore() {
  let count = 0;
  const machine = hostUserMachine({
    apply: () => (count += 1),
    snapshot: () => Uint8Array.of(count),
    restore: () => undefined,
  });
  const state = createReplicatedState(machine, { voters: [], learners: [] });
  const captures = new StateCaptures(state, machine);
  const apply = (length: number): void => {
    const payloads = Array.from({ length }, () => sealUnaddressed(Uint8Array.of(1)));
    for (const part of captures.split([{ firstIndex: count + 1, term: 1, ...packPayloads(payloads) }])) {
      captures.captureDue();
      state.applyRuns(part);
    }
  };
  return { captures, apply };
}

test('two overlapping captures each get their index on every store', async () => {
  const batches = fc.array(fc.tuple(fc.nat(2), fc.integer({ min: 1, max: 5 })), { maxLength: 5 });
  const property = fc.property(fc.array(batches, { minLength: 4, maxLength: 4 }), (phases) => {
    const stores = [createStore(), createStore(), createStore()];
    const advance = (phase: number) => phases[phase]?.forEach(([store, length]) => stores[store]?.apply(length));
    const indexes = [0, 1].map((id) => {
      const agreed = new AgreedIndex();
      advance(2 * id);
      for (const { captures } of stores) captures.plan(String(id), agreed.memory);
      advance(2 * id + 1);
      return agreed.fix();
    });
    for (const { captures, apply } of stores) {
      apply(101);
      assert.equal(
        ['0', '1'].map((id) => captures.nextSlice(id, 'bytes')?.[0]),
        indexes,
      );
      captures.release('0');
      assert.not(captures.progress('0').isCaptured);
    }
  });
  await fc.assert(property, { seed: 1 });
});

test.run();
