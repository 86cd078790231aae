/** When a store takes snapshots, in virtual time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../src/consensus/raft/entries.js';
import { createVolatileSnapshots } from '../../src/consensus/storage/volatile-snapshots.js';
import { NodeStore, PULL_WINDOW_BYTES, type NodeStoreOptions } from '../../src/node/node-store.js';
import { TimedShell } from './timed-shell.js';

const test = suite('snapshots of a store');
const MIB = 1024 * 1024;

class Bench {
  readonly shell = new TimedShell();
  readonly store: NodeStore;
  readonly capturedAt: number[] = [];
  captureMs = 0;
  encodeMs = 0;
  readonly #state = {
    appliedIndex: 0,
    appliedTerm: 1,
    applyRuns: () => {
      this.#state.appliedIndex += 1;
      return [];
    },
    capture: () => {
      this.capturedAt.push(this.shell.nowMs);
      this.shell.nowMs += this.captureMs;
      return this.#snapshot();
    },
    restore: () => false,
  };

  constructor(options: Partial<NodeStoreOptions>) {
    this.store = new NodeStore(this.shell, {
      machine: {} as never,
      controller: null,
      pendingRules: () => null,
      publish: () => null,
      maxUnsplitEntries: Infinity,
      state: this.#state,
      snapshotStore: createVolatileSnapshots(this.#snapshot()),
      snapshotEntries: Infinity,
      callTimeoutMs: 5_000,
      pullWindowBytes: PULL_WINDOW_BYTES,
      postHost: () => undefined,
      isTracing: false,
      ...options,
    });
    this.shell.onTimer = (timer) => this.store.timerFired(timer);
  }

  apply(bytes = 1): void {
    const run = { firstIndex: this.#state.appliedIndex + 1, term: 1, ...packPayloads([new Uint8Array(bytes)]) };
    this.store.receiveFromNode({ kind: 'committed', runs: [run], answer: true });
  }

  #snapshot() {
    const description = { index: this.#state.appliedIndex, term: 1, configuration: { voters: [], learners: [] } };
    const serialize = (): Uint8Array[] => {
      this.shell.nowMs += this.encodeMs;
      return [new Uint8Array(1)];
    };
    return { description, serialize };
  }
}

test('the capture counts for the cooldown', () => {
  const bench = new Bench({ snapshotEntries: 1 });
  bench.captureMs = 100;
  bench.apply();
  bench.apply();
  bench.shell.wait(5_000);
  assert.equal(bench.capturedAt, [0, 1_000]);
});

test('so does the encoding for a reader', () => {
  const bench = new Bench({ snapshotEntries: 1 });
  bench.captureMs = 100;
  bench.encodeMs = 200;
  bench.apply();
  bench.store.snapshots.read({ to: { id: 2, incarnation: 'a' }, index: 1, offset: 0, length: 1 });
  bench.apply();
  bench.shell.wait(5_000);
  assert.equal(bench.capturedAt, [0, 2_800]);
});

test('64 MiB of entries end the cooldown', () => {
  const bench = new Bench({ snapshotEntries: 1 });
  bench.captureMs = 100;
  bench.apply();
  bench.apply(64 * MIB);
  assert.equal(bench.capturedAt, [0, 100]);
});

test('a snapshot that blocks the thread for half of the timeout gets a warning', () => {
  const bench = new Bench({ snapshotEntries: 1 });
  bench.captureMs = 2_400;
  bench.apply();
  assert.equal(bench.shell.warnings, []);
  bench.shell.wait(60_000);
  bench.captureMs = 2_500;
  bench.apply();
  assert.match(bench.shell.warnings.join(), /for 2500 ms.* after 5000 ms.*proposalTimeoutMs/);
});

test.run();
