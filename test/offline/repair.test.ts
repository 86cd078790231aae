/**
 * Repairs of damaged folders of real clusters: either everything is restored, or nothing changes and the lost entries
 * are listed.
 * @long It repairs a folder with every kind of damage.
 */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { repair, type Cluster } from '../../src/index.ts';
import { readSurvivingLog, type SurvivingLog } from '../../src/offline/surviving-log.ts';
import { createNodeDisk } from '../../src/consensus/storage/node-disk.ts';
import { codeOf, equalState, registerBrokers, startTestCluster, withCluster } from '../support/clusters.ts';
import { damageEnd, damageEntries, damageSnapshot } from '../support/storage/damaged-files.ts';
import { damageLog, withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('repair');
const TOPICS = 40;
const MAX_ATTEMPTS = 5;

const originals = mkdtempSync(join(tmpdir(), 'conclave-repair-'));
/** By `snapshotEntries`. */
const lastIndexes = new Map<number, number>();
test.after(() => rmSync(originals, { recursive: true }));

/** A copy of a stopped cluster with topics t-0, t-1, …, whose logs end at the same index. Returns that index. */
async function filled(dataDir: string, snapshotEntries = 10_000): Promise<number> {
  const original = join(originals, String(snapshotEntries));
  const last = lastIndexes.get(snapshotEntries) ?? (await fillEqually(original, snapshotEntries));
  lastIndexes.set(snapshotEntries, last);
  cpSync(original, dataDir, { recursive: true });
  return last;
}

async function fillEqually(dataDir: string, snapshotEntries: number): Promise<number> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const last = await fillOnce(dataDir, snapshotEntries);
    if ([1, 2, 3].every((id) => survivingLog(dataDir, id).end?.index === last)) return last;
    // While the nodes stop, a follower may notice that the leader is gone, be elected, and append an entry.
    for (const name of readdirSync(dataDir)) rmSync(join(dataDir, name), { recursive: true });
  }
  throw new Error(`logs of one length were not stopped in ${MAX_ATTEMPTS} attempts`);
}

/**
 * Each topic is in a separate record on every node. A follower that lags would write several topics into one record, so
 * each topic must have arrived everywhere before the next is created. Returns the last index of the logs before the
 * stop.
 */
async function fillOnce(dataDir: string, snapshotEntries: number): Promise<number> {
  let last = 0;
  await withCluster('filling', { dataDir, nodes: 3, snapshotEntries, trailingEntries: 5 }, async (cluster) => {
    const store = cluster.store();
    await registerBrokers(store, 1);
    for (let topic = 0; topic < TOPICS; topic += 1) {
      await store.createTopic(`t-${topic}`, { partitions: 1, replicationFactor: 1 });
      last = await equalLogs(cluster);
    }
    await equalState(cluster);
  });
  return last;
}

/** Waits until all logs end at the same index, and returns it. */
async function equalLogs(cluster: Cluster): Promise<number> {
  for (;;) {
    const ends = new Set((await cluster.status()).nodes.map(({ lastLogIndex }) => lastLogIndex));
    const [end = 0] = ends;
    if (ends.size === 1) return end;
  }
}

async function assertWhole(dataDir: string): Promise<void> {
  await withCluster('repaired', { dataDir }, async (cluster) => {
    await cluster.waitForHealthy();
    await equalState(cluster);
    const names = (await cluster.store().listTopics()).map(({ name }) => name);
    assert.equal(new Set(names), new Set(Array.from({ length: TOPICS }, (_, topic) => `t-${topic}`)));
    await cluster.store().createTopic('later', { partitions: 1, replicationFactor: 1 });
  });
}

function survivingLog(dataDir: string, id: number): SurvivingLog {
  return readSurvivingLog(createNodeDisk(), join(dataDir, `node-${id}`));
}

test('if each damaged record is intact on some node, everything is restored', () =>
  withDataDir(async (dataDir) => {
    const last = await filled(dataDir);
    damageEntries(dataDir, 1, 10, 20);
    damageEntries(dataDir, 2, 25, 32);
    damageEnd(dataDir, 3, 35);
    assert.is(await codeOf(startTestCluster({ dataDir })), 'CorruptLog');
    const termBefore = Math.max(...[1, 2, 3].map((id) => survivingLog(dataDir, id).term));
    const report = await repair(dataDir);
    assert.equal([report.lost, report.lastIndex], [[], last]);
    // The repair may lose a vote, so the node must enter a later term.
    for (const id of [1, 2, 3]) assert.ok(survivingLog(dataDir, id).term > termBefore, `term of node ${id}`);
    assert.equal(
      report.nodes.map(({ node, state, damages }) => [node, state, damages.length > 0]),
      [1, 2, 3].map((node) => [node, 'repaired', true]),
    );
    await assertWhole(dataDir);
    const again = await repair(dataDir);
    assert.equal(
      again.nodes.map(({ state }) => state),
      ['intact', 'intact', 'intact'],
    );
  }));

test('if the ends of all logs are damaged, the marks reveal what is lost, or that it is unknown', () =>
  withDataDir(async (dataDir) => {
    const last = await filled(dataDir);
    for (const id of [1, 2, 3]) damageEnd(dataDir, id, last - 2);
    assert.equal((await repair(dataDir)).lost, [{ from: last - 2, to: last }]);
    for (const mark of ['node-1/synced', 'synced-node-1', 'node-2/synced', 'synced-node-2']) {
      writeFileSync(join(dataDir, mark), new Uint8Array(1024));
    }
    assert.equal((await repair(dataDir)).lost, [
      { from: last - 2, to: last },
      { from: last + 1, to: null },
    ]);
  }));

test('a damaged snapshot is restored from a node that has it intact, like damaged segments and identities', () =>
  withDataDir(async (dataDir) => {
    await filled(dataDir, 15);
    damageSnapshot(dataDir, 1);
    damageLog(dataDir, 2);
    writeFileSync(join(dataDir, 'node-3', 'identity.json'), '{}');
    const report = await repair(dataDir);
    assert.equal(report.lost, []);
    assert.equal(
      report.nodes.map(({ state }) => state),
      ['repaired', 'repaired', 'repaired'],
    );
    await assertWhole(dataDir);
  }));

test('a node without files is left to the next start; two such nodes may have held any entry', () =>
  withDataDir(async (dataDir) => {
    const last = await filled(dataDir);
    rmSync(join(dataDir, 'node-2'), { recursive: true });
    damageEntries(dataDir, 1, 5, 9);
    const report = await repair(dataDir);
    assert.equal(
      report.nodes.map(({ state }) => state),
      ['repaired', 'missing', 'intact'],
    );
    assert.equal([report.lost, report.lastIndex], [[], last]);
    await assertWhole(dataDir);
    for (const id of [1, 2]) rmSync(join(dataDir, `node-${id}`), { recursive: true });
    assert.equal((await repair(dataDir)).lost, [{ from: (await repair(dataDir)).lastIndex + 1, to: null }]);
  }));

test('an interrupted repair is completed by the next start, and by the next repair', () =>
  withDataDir(async (dataDir) => {
    await filled(dataDir);
    const copy = `${dataDir}-copy`;
    for (const id of [1, 2]) damageEntries(dataDir, id, id * 10, id * 10 + 5);
    cpSync(dataDir, copy, { recursive: true });
    try {
      await repair(copy);
      // The state after a crash: one new folder is complete but not yet in place, another
      // has lost only its old one, and a third is incomplete.
      renameSync(join(copy, 'node-1'), join(dataDir, 'node-1.new'));
      renameSync(join(copy, 'node-2'), join(dataDir, 'node-2.new'));
      rmSync(join(dataDir, 'node-2'), { recursive: true });
      mkdirSync(join(dataDir, 'node-3.new'));
      writeFileSync(join(dataDir, 'node-3.new', 'synced'), '');
    } finally {
      rmSync(copy, { recursive: true });
    }
    await assertWhole(dataDir);
    assert.equal(
      readdirSync(dataDir).filter((name) => /new|old/.test(name)),
      ['node-1.old'],
    );
  }));

test('refused: a folder in use, and one without a cluster', () =>
  withDataDir(async (dataDir) => {
    assert.is(await codeOf(repair(dataDir)), 'InvalidArgument');
    assert.equal(readdirSync(dataDir), []);
    await withCluster('in use', { dataDir, nodes: 1 }, async () => {
      assert.is(await codeOf(repair(dataDir)), 'DataDirInUse');
    });
  }));

test.run();
