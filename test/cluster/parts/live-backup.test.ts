/** A live backup has every acknowledged write, and outlasts a power failure. The test plays the nodes. */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { saveRunningCluster } from '../../../src/cluster/save-snapshot.ts';
import { createNodeDisk } from '../../../src/consensus/storage/node-disk.ts';
import { readSnapshotContent } from '../../../src/consensus/storage/snapshot-files.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { receiveSnapshot } from '../../../src/offline/receive-snapshot.ts';
import { deadlineIn } from '../../../src/consensus/client/waiting.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('live backup');
const ACKNOWLEDGED_INDEX = 7;

interface Leader {
  readonly appliedIndex: number;
  readonly comparedIndex?: number;
  readonly isDiverged?: boolean;
  readonly paused?: boolean;
  /** How it ends after the first slice of its state. */
  readonly ends?: 'killed' | 'crashed';
}

function nodeOf(id: number, { appliedIndex: index, comparedIndex = index, paused = false, ends }: Leader) {
  const member = { id, incarnation: 'a' };
  const slices = ['state', ` of node ${id}`].map((text) => Buffer.from(text));
  const captures = {
    isHeld: false,
    captureSnapshot() {
      this.isHeld = true;
      return Promise.resolve({ index, term: 1, configuration: { voters: [member], learners: [] } });
    },
    nextSlice: () =>
      ends !== undefined && slices.length === 1
        ? Promise.reject(new ClusterError('Stopped', ends))
        : Promise.resolve(slices.shift() ?? null),
    release() {
      this.isHeld = false;
      return Promise.resolve();
    },
  };
  const instance = { ended: Promise.resolve({ kind: ends }), store: { within: () => ({ captures }) } };
  return { id, member, comparedIndex, paused, instance, captures, running: () => instance };
}

/** Each attempt meets the next leader. */
async function backUp(file: string, ...leaders: Leader[]): Promise<unknown> {
  const nodes = new Map(leaders.map((leader, position) => [position + 1, nodeOf(position + 1, leader)]));
  let id = 0;
  const until = async (attempt: () => Promise<unknown>): Promise<unknown> => {
    assert.ok(nodes.has((id += 1)), 'a leader is left');
    return (await attempt()) ?? until(attempt);
  };
  const host = {
    nodes,
    clusterId: 'cluster',
    replicas: null,
    options: { proposalTimeoutMs: 60_000 },
    changes: { until },
    router: { currentIndex: () => Promise.resolve(ACKNOWLEDGED_INDEX), leader: () => ({ id }) },
    divergence: { has: (node: number) => leaders[node - 1]?.isDiverged === true },
    application: { storeConfig: { hashes: new SharedArrayBuffer(0) } },
  };
  try {
    return await saveRunningCluster(host as never, file, deadlineIn(60_000, null, 'the backup'));
  } finally {
    for (const { captures } of nodes.values()) assert.not.ok(captures.isHeld);
  }
}

const CURRENT = { appliedIndex: ACKNOWLEDGED_INDEX };
const contentOf = (file: string): string => Buffer.from(readSnapshotContent(createNodeDisk(), file)).toString();
const withFile = (name: string, body: (file: string) => Promise<void>): void =>
  test(name, () => withDataDir((folder) => body(join(folder, 'backup'))));

for (const [name, leader] of Object.entries<Leader>({
  'has not applied an acknowledged write': { appliedIndex: ACKNOWLEDGED_INDEX - 1 },
  'has applied an entry that is not compared yet': { ...CURRENT, comparedIndex: ACKNOWLEDGED_INDEX - 1 },
  'has diverged': { ...CURRENT, isDiverged: true },
  'is paused': { ...CURRENT, paused: true },
  'is killed halfway': { ...CURRENT, ends: 'killed' },
})) {
  withFile(`it starts over if the leader ${name}`, async (file) => {
    assert.equal(await backUp(file, leader, CURRENT), { node: 2, index: ACKNOWLEDGED_INDEX });
    assert.is(contentOf(file), 'state of node 2');
  });
}

withFile('a crash or a damaged transfer leaves the earlier backup, and nothing else', async (file) => {
  await backUp(file, CURRENT);
  const whole = fs.readFileSync(file);
  await rejects(backUp(file, { ...CURRENT, ends: 'crashed' }, CURRENT), { code: 'Stopped' });
  for (const damaged of [whole.subarray(0, -1), whole.with(whole.indexOf('of node'), 0)])
    await rejects(receiveSnapshot(file, Readable.from([damaged])), { code: 'CorruptLog' });
  assert.ok(whole.equals(fs.readFileSync(file)));
  assert.equal(fs.readdirSync(dirname(file)), ['backup']);
});

withFile('the whole file is private and synced before it gets its name, and its folder afterwards', async (file) => {
  await using handle = await open(import.meta.filename);
  const syncs: string[] = [];
  const note = (descriptor: number): void => {
    const stats = fs.fstatSync(descriptor);
    syncs.push(`${stats.isFile() ? stats.size : 'folder'} ${fs.existsSync(file) ? 'after' : 'before'}`);
  };
  mock.method(fs, 'fsyncSync', note);
  mock.method(Object.getPrototypeOf(handle) as FileHandle, 'sync', function sync(this: FileHandle) {
    note(this.fd);
    return Promise.resolve();
  });
  await backUp(file, CURRENT).finally(() => mock.restoreAll());
  const { size, mode } = fs.statSync(file);
  assert.equal(syncs, [`${size} before`, 'folder after']);
  assert.is(mode & 0o777, 0o600);
});

test.run();
