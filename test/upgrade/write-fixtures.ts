/**
 * Makes the fixtures of a commit with the build of that commit, each of its files new:
 *
 *     node test/upgrade/write-fixtures.ts <its dist> <the commit> <endpoint of an etcd>
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as api from '../../src/index.ts';
import { keepFiles, writeFixture, type EtcdFixture, type Replayed } from './fixture.ts';
import { AFTER_SNAPSHOT, BEFORE_SNAPSHOT, writeAll } from './old-writes.ts';
import { replayBatches, replayFolder, type Program } from './replay.ts';

const [build = '', commit = '', endpoint = ''] = process.argv.slice(2);

/** The folders of commits 90c3779 and 6713551 had other names. */
function load<Module>(path: string): Promise<Module> {
  const formerPath = path.replace('consensus/', '').replace('etcd/log/', 'engine/etcd/');
  const file = resolve(build, 'src', fs.existsSync(resolve(build, 'src', path)) ? path : formerPath);
  return import(pathToFileURL(file).href) as Promise<Module>;
}

/** Names of commit 90c3779. */
interface OldNames {
  readonly withStoredCluster?: Program['storedClusters']['readStoredCluster'];
}

async function loadProgram(): Promise<Program> {
  const { createMetadataMachine } = await load<Program>('metadata/metadata-state-machine.js');
  const { createReplicatedState } = await load<Program>('consensus/state-machine/exactly-once.js');
  const { readSnapshotContent } = await load<Program>('consensus/storage/snapshot-files.js');
  const found = await load<Program['storedClusters'] & OldNames>('offline/stored-cluster.js');
  const storedClusters = { ...found, readStoredCluster: found.withStoredCluster ?? found.readStoredCluster };
  const layout = await load<Program['layout']>('etcd/log/layout.js');
  return { createMetadataMachine, createReplicatedState, readSnapshotContent, storedClusters, layout };
}

async function writeFolder({ startCluster }: typeof api, program: Program, nodes: number): Promise<void> {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'conclave-fixture-'));
  const cluster = await startCluster({ nodes, dataDir });
  await writeAll(cluster.store(), BEFORE_SNAPSHOT);
  await cluster.waitForHealthy();
  for (const id of cluster.nodeIds) await cluster.node(id).takeSnapshot();
  await writeAll(cluster.store(), AFTER_SNAPSHOT);
  await cluster.waitForHealthy();
  await cluster.stop();
  const files = keepFiles(dataDir);
  writeFixture(commit, `folder-${nodes}`, { files, replayed: await replayFolder(program, dataDir) });
  fs.rmSync(dataDir, { recursive: true });
}

async function writeEtcd({ connectStore }: typeof api, program: Program): Promise<void> {
  const prefix = `/fixture-${Date.now()}`;
  const store = await connectStore({ engine: 'etcd', endpoints: [endpoint], prefix });
  await writeAll(store, [...BEFORE_SNAPSHOT, ...AFTER_SNAPSHOT]);
  await store.close();
  const keys = await readKeys(`${prefix}/`);
  const replayed: Replayed = replayBatches(program, keys);
  writeFixture(commit, 'etcd', { keys, replayed });
}

/** Reads through etcd's own gateway, which is independent of this program. */
async function readKeys(prefix: string): Promise<EtcdFixture['keys']> {
  const end = `${prefix.slice(0, -1)}0`;
  const [key, rangeEnd] = [prefix, end].map((text) => Buffer.from(text).toString('base64'));
  const body = JSON.stringify({ key, range_end: rangeEnd });
  const response = await fetch(`${endpoint}/v3/kv/range`, { method: 'POST', body });
  const { kvs } = (await response.json()) as { kvs: { key: string; value: string }[] };
  return Object.fromEntries(
    kvs.map((each) => [Buffer.from(each.key, 'base64').toString('utf8').slice(prefix.length), each.value]),
  );
}

const program = await loadProgram();
const old = await load<typeof api>('index.js');
await writeFolder(old, program, 1);
await writeFolder(old, program, 3);
await writeEtcd(old, program);
