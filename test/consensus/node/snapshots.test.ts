/** When a store takes snapshots, in virtual time. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import type { Result } from '../../../src/consensus/state-machine/envelope.ts';
import { openFileSnapshots } from '../../../src/consensus/storage/file-snapshots.ts';
import { createVolatileSnapshots } from '../../../src/consensus/storage/volatile-snapshots.ts';
import { NodeStore, PULL_WINDOW_BYTES, type NodeStoreOptions } from '../../../src/consensus/node/node-store.ts';
import { identity } from '../storage/support/logs.ts';
import { createMemoryDisk, type MemoryDisk } from '../storage/support/memory-disk.ts';
import { eventually } from '../../support/deadline.ts';
import { onEtcd } from './driven-store.ts';
import { TimedShell } from './timed-shell.ts';

const test = suite('snapshots of a store');
const MIB = 1024 * 1024;

class Bench {
  readonly shell = new TimedShell();
  readonly store: NodeStore;
  readonly capturedAt: number[] = [];
  captureMs = 0;
  encodeMs = 0;
  replayEnd = 0;
  results: Result[] = [];
  readonly #state = {
    appliedIndex: 0,
    appliedTerm: 1,
    applyRuns: () => {
      this.#state.appliedIndex += 1;
      return this.results;
    },
    keptResult: () => undefined,
    capture: () => {
      this.capturedAt.push(this.shell.nowMs);
      this.shell.nowMs += this.captureMs;
      return this.#snapshot();
    },
    restore: () => false,
  };

  constructor(options: Partial<NodeStoreOptions>) {
    this.store = new NodeStore(this.shell, {
      machine: {
        definition: {
          lastWriteIndex: () => this.#state.appliedIndex,
          migrationHashAt: () => null,
          writeHashAt: () => 0,
          withFrames: (result: unknown) => result,
        },
      } as never,
      controller: null,
      pendingRules: () => null,
      publish: () => null,
      maxUnsplitEntries: Infinity,
      state: this.#state,
      snapshotStore: createVolatileSnapshots(this.#snapshot()),
      snapshotTarget: { kind: 'none' },
      snapshotEntries: Infinity,
      callTimeoutMs: 5_000,
      pullWindowBytes: PULL_WINDOW_BYTES,
      postHost: () => undefined,
      isTracing: false,
      ...options,
    });
    this.shell.onTimer = (timer) => this.store.timerFired(timer);
  }

  apply({ bytes = 1, answer = true } = {}): void {
    const run = { firstIndex: this.#state.appliedIndex + 1, term: 1, ...packPayloads([new Uint8Array(bytes)]) };
    this.store.receiveFromNode({ kind: 'committed', runs: [run], answer, replayEnd: this.replayEnd });
  }

  /** The indexes of the snapshots that the engine was asked to save. */
  get submitted(): number[] {
    return this.shell.posted.flatMap((message) => (message.kind === 'saveSnapshot' ? [message.index] : []));
  }

  saved(index: number, bytes: number): void {
    this.store.receiveFromNode({ kind: 'snapshotSaved', index, bytes });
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
  bench.apply({ bytes: 64 * MIB });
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

const FOLDER = { snapshotTarget: { kind: 'folder', nodes: 3 } } as const;
const SHARED = { snapshotTarget: { kind: 'sharedLog', jitter: 0.5 } } as const;

test('a write is saved once, after a second, and a replay is not', async () => {
  const bench = new Bench(FOLDER);
  bench.replayEnd = 1;
  bench.apply();
  bench.shell.wait(10_000);
  await bench.store.snapshots.saveWrites();
  bench.apply({ answer: false });
  bench.shell.wait(500);
  bench.apply();
  bench.shell.wait(60_000);
  await bench.store.snapshots.saveWrites();
  assert.equal(bench.capturedAt, [11_000]);
});

test('a stop saves the writes at once, unless nothing outlives the process', async () => {
  const benches = [new Bench(FOLDER), new Bench({})];
  for (const bench of benches) {
    bench.apply();
    await bench.store.snapshots.saveWrites();
    bench.shell.wait(60_000);
  }
  assert.equal(
    benches.map(({ capturedAt }) => capturedAt),
    [[0], []],
  );
});

test('under load, these snapshots take a twentieth of the time', () => {
  const bench = new Bench(FOLDER);
  bench.captureMs = 500;
  while (bench.shell.nowMs < 1_000_000) {
    bench.apply();
    bench.shell.wait(50);
  }
  const share = (bench.capturedAt.length * bench.captureMs) / bench.shell.nowMs;
  assert.ok(share > 0.045 && share < 0.051, String(share));
});

test('a shared log gets 20 kB a second, whichever process has saved last', () => {
  const bench = new Bench(SHARED);
  bench.apply();
  bench.saved(1, 200_000);
  bench.apply();
  bench.shell.wait(10_000);
  assert.equal(bench.submitted, []);
  bench.shell.wait(100);
  bench.apply();
  bench.shell.wait(60_000);
  assert.equal(bench.submitted, [2], 'no further snapshot while that one is being saved');
});

test('the first writer saves first, then the other writers, and then the readers', () => {
  const times = [[true, false], [false, true], [false]].map((origins) => {
    const bench = new Bench(SHARED);
    for (const answer of origins) bench.apply({ answer });
    bench.shell.wait(60_000);
    return bench.capturedAt;
  });
  assert.equal(times, [[1_000], [1_600], [4_000]]);
});

test("another process's snapshot covers the writes", () => {
  const bench = new Bench(SHARED);
  bench.apply({ answer: false });
  bench.shell.wait(1_100);
  bench.saved(1, 100);
  bench.shell.wait(60_000);
  assert.equal(bench.capturedAt, []);
});

test("a stop needs no snapshot of its own once another process's covers its writes", async () => {
  const bench = new Bench({ ...SHARED, machine: { definition: { lastWriteIndex: () => 1 } } as never });
  bench.apply();
  bench.apply();
  const stopping = bench.store.snapshots.saveWrites();
  await eventually(() => bench.submitted.length > 0, 'a demand');
  assert.equal(bench.submitted, [1]);
  bench.saved(1, 100);
  await stopping;
});

test('a write during a snapshot gets a snapshot of its own', () => {
  const bench = new Bench(SHARED);
  bench.apply();
  bench.shell.wait(1_000);
  bench.apply();
  bench.saved(1, 100);
  bench.shell.wait(60_000);
  assert.equal(bench.submitted, [1, 2]);
});

const FULL_DISKS: Record<string, (isFull: () => boolean) => MemoryDisk> = {
  'no room for the log': (isFull) => ({ ...createMemoryDisk(), usableBytes: () => (isFull() ? 1 : 100 * MIB) }),
  ...Object.fromEntries(
    ['open', 'write', 'sync', 'rename'].map((failing) => [
      `a failed ${failing}`,
      (isFull: () => boolean) => createMemoryDisk((call) => call === failing && isFull()),
    ]),
  ),
};

for (const [name, createDisk] of Object.entries(FULL_DISKS)) {
  test(`after ${name}, a snapshot of writes warns, leaves no file, and is repeated ever later`, async () => {
    let isFull = true;
    const disk = createDisk(() => isFull);
    const { store } = openFileSnapshots(disk, 'node', identity);
    const bench = new Bench({ ...FOLDER, snapshotStore: store });
    bench.apply();
    bench.shell.wait(10_000);
    assert.equal(bench.capturedAt, [1_000, 3_000, 7_000]);
    const stopping = bench.store.snapshots.saveWrites();
    bench.shell.wait(0);
    await stopping;
    assert.match(bench.shell.warnings[0] ?? '', /could not save a snapshot of its last writes.*Cause: [cC]ould not/);
    assert.equal(disk.list('node'), []);
    isFull = false;
    bench.shell.wait(60_000);
    assert.is(store.index, 1);
  });

  test(`after ${name}, so does a snapshot that is due by the log's length`, () => {
    let isFull = true;
    const disk = createDisk(() => isFull);
    const { store } = openFileSnapshots(disk, 'node', identity);
    const bench = new Bench({ ...FOLDER, machine: {} as never, snapshotEntries: 1, snapshotStore: store });
    for (let count = 0; count < 10; count += 1) {
      bench.apply();
      bench.shell.wait(1_000);
    }
    assert.equal(bench.capturedAt, [0, 2_000, 6_000]);
    assert.match(bench.shell.warnings[0] ?? '', /log grows.*Cause: [cC]ould not/);
    assert.equal(disk.list('node'), []);
    assert.not.ok(bench.shell.posted.some(({ kind }) => kind === 'snapshotDurable'));
    isFull = false;
    bench.shell.wait(60_000);
    assert.is(store.index, 10);
  });
}

test('on an almost full disk, a small snapshot is saved only if it trims the log', () => {
  const savedIndex = (snapshotEntries: number): number => {
    const { store } = openFileSnapshots({ ...createMemoryDisk(), usableBytes: () => MIB }, 'node', identity);
    const bench = new Bench({ ...FOLDER, snapshotEntries, snapshotStore: store });
    bench.apply();
    bench.shell.wait(10_000);
    return store.index;
  };
  assert.equal([savedIndex(1), savedIndex(Infinity)], [1, 0]);
});

test('a failed snapshot that was due after 64 MiB is repeated without further entries', () => {
  let isFull = true;
  const disk = createMemoryDisk((call) => call === 'write' && isFull);
  const { store } = openFileSnapshots(disk, 'node', identity);
  const bench = new Bench({ ...FOLDER, machine: {} as never, snapshotStore: store });
  bench.apply({ bytes: 64 * MIB });
  bench.shell.wait(1_000);
  isFull = false;
  bench.shell.wait(60_000);
  assert.equal(bench.capturedAt, [0, 2_000]);
});

test("a caller's snapshot that fails rejects its call, and the store goes on", async () => {
  let isFull = true;
  const disk = createMemoryDisk((call) => call === 'write' && isFull);
  const bench = new Bench({ ...FOLDER, snapshotStore: openFileSnapshots(disk, 'node', identity).store });
  const take = (): Promise<number> => {
    const taken = bench.store.snapshots.take();
    bench.shell.wait(0);
    return taken;
  };
  bench.apply();
  await rejects(take(), { name: 'StorageFailed', message: /could not write/i });
  assert.equal(disk.list('node'), []);
  isFull = false;
  assert.is(await take(), 1);
});

test('a replay whose results are compared gets no snapshot before its end, also with the byte interface', () => {
  for (const machine of [{}, { machine: {} as never }]) {
    const bench = new Bench({ ...SHARED, ...machine, snapshotEntries: 1, hashes: onEtcd });
    bench.replayEnd = 2;
    bench.apply({ answer: false });
    assert.equal(bench.capturedAt, []);
    bench.apply({ answer: false });
    assert.equal(bench.capturedAt, [0]);
  }
});

test('the first write after a compared replay is saved', () => {
  const bench = new Bench({ ...SHARED, hashes: onEtcd });
  bench.replayEnd = Infinity;
  bench.apply({ answer: false });
  bench.replayEnd = 1;
  bench.apply();
  bench.shell.wait(1_000);
  assert.equal(bench.submitted, [2]);
});

test('a caller gets the refusal of its own snapshot, not that of an earlier one', async () => {
  const bench = new Bench(SHARED);
  bench.apply();
  bench.apply();
  const taken = bench.store.snapshots.take();
  await eventually(() => bench.submitted.includes(2), 'the snapshot');
  for (const index of [1, 2]) {
    const error = { code: 'InvalidArgument', message: `snapshot ${index} is too large`, details: {} } as const;
    bench.store.receiveFromNode({ kind: 'snapshotFailed', index, error });
    await Promise.resolve();
  }
  await rejects(taken, /snapshot 2 is too large/);
});

test.run();
