/** A state machine that is not deterministic on purpose: now and then, one run of an entry has its own result. */
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { createHashMemory, KEPT_HASHES } from '../../consensus/node/shared-hashes.ts';
import { EMPTY_STATE, Lineage } from '../checks/lineage.ts';
import { digestWorkload } from './digest-workload.ts';
import type { Workload, WorkloadMachine } from './workload.ts';

/** The chance that a run of an entry differs. With 0, no replica may ever count as diverged. */
const RATES = [0, 0.0003, 0.001, 0.004];
/** With a few slots, a store that is behind finds its hashes overwritten. */
const RING_SLOTS = [KEPT_HASHES, 3, 16];
const SNAPSHOT_BYTES = 300;

/** For one run. */
export function createDifferingWorkload(random: Random): Workload {
  const lineage = new Lineage();
  const rate = RATES[drawInteger(random, 0, RATES.length)] ?? 0;
  const slots = RING_SLOTS[drawInteger(random, 0, RING_SLOTS.length)];
  let variants = 0;
  const drawVariant = (): number => (drawChance(random, rate) ? (variants += 1) : 0);
  return {
    ...digestWorkload,
    createMachine: () => createMachine(lineage, drawVariant),
    compared: { lineage, hashes: createHashMemory(slots) },
  };
}

function createMachine(lineage: Lineage, drawVariant: () => number): WorkloadMachine {
  let state = EMPTY_STATE;
  return {
    check: () => undefined,
    restored: () => undefined,
    mayDiffer: true,
    hosted: {
      begin: () => undefined,
      end: () => undefined,
      apply: (_command, { index }) => (state = lineage.next(state, index, drawVariant())),
      query: () => state,
      capture() {
        const bytes = new Uint8Array(SNAPSHOT_BYTES);
        new DataView(bytes.buffer).setUint32(0, state);
        return { serialize: () => [bytes] };
      },
      restore: (bytes) => void (state = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0)),
      dump: () => state,
      digest: () => String(state),
    },
  };
}
