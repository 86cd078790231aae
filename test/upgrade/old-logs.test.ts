/**
 * Data of commit 90c3779, which had no versions of the rules: data folders of one node and of three, each with a
 * snapshot and a log after it, and a log in etcd. `write-fixtures.ts` made them with the build of that commit, with
 * many refused operations in them. Each must give the same answers and state as then, and continue.
 * @long It starts several clusters.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeBatch, keys, noMembers } from '../../src/etcd/log/layout.ts';
import { readMetadata, type Cluster } from '../../src/index.ts';
import { dumpLog } from '../../src/offline/dump-log.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { contentOf, readStoredNode, readStoredCluster } from '../../src/offline/stored-cluster.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { canonicalJson } from '../../src/consensus/state-machine/canonical-json.ts';
import { createReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { readSnapshotContent } from '../../src/consensus/storage/snapshot-files.ts';
import { codeOf, equalState, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readEtcdFixture, readFolderFixture, restoreFiles, type KeptAnswer, type Replayed } from './fixture.ts';
import { replayBatches, replayFolder, type Program } from './replay.ts';

const test = suite('logs of an older program');

const COMMIT = '90c3779';
const program: Program = {
  createMetadataMachine,
  createReplicatedState,
  storedClusters: { readStoredCluster, readStoredNode, contentOf },
  readSnapshotContent,
  layout: { decodeBatch, keys, noMembers },
};

/** The wording of messages may have changed since. */
function assertSame(actual: Replayed, expected: Replayed): void {
  const withoutMessages = (value: unknown): unknown =>
    JSON.parse(JSON.stringify(value, (name, member: unknown) => (name === 'message' ? undefined : member)));
  assert.equal(withoutMessages(actual.answers), withoutMessages(expected.answers));
  assert.is(canonicalJson(actual.state), canonicalJson(expected.state));
}

function isRefused({ result }: KeptAnswer): boolean {
  return (result as { error?: unknown } | undefined)?.error !== undefined;
}

for (const nodes of [1, 3]) {
  test(`a folder of ${nodes}: every answer and the state are as they were`, () =>
    withDataDir(async (dataDir) => {
      const { files, replayed } = readFolderFixture(COMMIT, nodes);
      assert.ok(replayed.answers.filter(isRefused).length > 10, 'many were refused');
      restoreFiles(files, dataDir);
      assertSame(await replayFolder(program, dataDir), replayed);
    }));

  test(`a folder of ${nodes}: it continues with the newest rules, and starts again`, () =>
    withDataDir(async (dataDir) => {
      const { files, replayed } = readFolderFixture(COMMIT, nodes);
      restoreFiles(files, dataDir);
      await withCluster('first start', { dataDir }, async (cluster) => {
        assert.is(canonicalJson(await stateOf(cluster)), canonicalJson(replayed.state));
        await useNewRules(cluster);
      });
      assert.is(versionIn(dataDir), NEWEST_RULES);
      const changes = changesOfRules(dataDir);
      // There is more than one change if the leader changed meanwhile. The second has no effect.
      assert.equal([...new Set(changes.map(([, rules]) => rules))], [NEWEST_RULES]);
      const { state } = await readMetadata(dataDir);
      for (const start of ['second start', 'third start']) {
        await withCluster(start, { dataDir }, async (cluster) => {
          assert.equal(await stateOf(cluster), state);
          await equalState(cluster);
        });
      }
      assert.equal(changesOfRules(dataDir), changes, 'later starts change no rules');
    }));
}

/** The changes by log index, since a node may lack the last of them when the cluster stops. */
function changesOfRules(dataDir: string): [index: number, rules: unknown][] {
  const lines = [...dumpLog(dataDir)].flatMap((line) => (line.kind === 'rules' ? [line] : []));
  return [...new Map(lines.map(({ index, rules }) => [index, rules]))].sort(([a], [b]) => a - b);
}

async function stateOf(cluster: Cluster): Promise<unknown> {
  const { id } = await cluster.waitForLeader();
  return (await cluster.node(id).dump()).state;
}

/** Broker 4 shut down, and its next incarnation was refused. */
async function useNewRules(cluster: Cluster): Promise<void> {
  const store = cluster.store();
  const next = { id: 4, addr: 'broker-4:9092', incarnationId: 'second-4' };
  assert.is(await codeOf(store.registerBroker(next, { requestId: 'came-too-early' })), 'BrokerExists');
  assert.is((await store.getBroker(4))?.status, 'draining');
  assert.is((await store.registerBroker(next)).status, 'alive');
  await store.createTopic('new', { partitions: 1, replicationFactor: 3 });
}

function versionIn(dataDir: string): unknown {
  return (JSON.parse(fs.readFileSync(join(dataDir, 'cluster.json'), 'utf8')) as { rules: unknown }).rules;
}

test('a log in etcd: every answer and the state are as they were', () => {
  const fixture = readEtcdFixture(COMMIT);
  assertSame(replayBatches(program, fixture.keys), fixture.replayed);
});

test('the folders and the log in etcd of commit 6713551, with rules 9, replay as they did', async () => {
  const { keys: stored, replayed } = readEtcdFixture('6713551');
  assertSame(replayBatches(program, stored), replayed);
  for (const fixture of [1, 3].map((nodes) => readFolderFixture('6713551', nodes))) {
    await withDataDir(async (dataDir) => {
      restoreFiles(fixture.files, dataDir);
      assertSame(await replayFolder(program, dataDir), fixture.replayed);
    });
  }
});

test.run();
