/** What the hosts pass to their actors, at a start and at a restart. The simulator has neither hosts nor actors. */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterHost } from '../../../src/cluster/hosts/cluster-host.ts';
import { LinkHost } from '../../../src/cluster/hosts/link-host.ts';
import { defaultRaftLimits } from '../../../src/consensus/raft/limits.ts';
import { DiskRecord } from '../../../src/consensus/storage/disk-record.ts';
import { unflatten, type FlatFrame } from '../../../src/consensus/transport/flat-frames.ts';
import type { LinkConfig } from '../../../src/consensus/transport/link-state.ts';
import type { NodeToLink } from '../../../src/consensus/transport/messages.ts';
import type { MetadataStoreConfig } from '../../../src/cluster/hosts/cluster-actors.ts';
import type { RaftNodeConfig } from '../../../src/consensus/ports/messages.ts';
import { leaderAndFollowers, withCluster } from '../../support/clusters.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('the configurations of actors');

interface Spawned {
  readonly raft: RaftNodeConfig[];
  readonly store: MetadataStoreConfig[];
  readonly link: LinkConfig[];
}

/** Records the actors of every cluster that starts meanwhile. */
async function withSpawns(body: (spawned: Spawned) => Promise<void>): Promise<void> {
  const spawned: Spawned = { raft: [], store: [], link: [] };
  const lists = { 'raft-node': spawned.raft, 'metadata-store': spawned.store, 'transport-link': spawned.link };
  const open = Reflect.get(ClusterHost.prototype, 'open');
  ClusterHost.prototype.open = function (this: ClusterHost) {
    const spawn = this.system.spawn.bind(this.system);
    this.system.spawn = (kind, options) => {
      (Reflect.get(lists, kind) as unknown[] | undefined)?.push(options.config);
      return spawn(kind, options);
    };
    return open.call(this);
  };
  await body(spawned).finally(() => (ClusterHost.prototype.open = open));
}

const lastTwo = <T>(list: readonly T[]) => list.slice(-2) as [T, T];

test("each option reaches its actor, and a restart changes only the node's instance", () =>
  withDataDir((dataDir) =>
    withSpawns(async ({ raft, store, link }) => {
      const durations = { electionTimeoutMs: 701, heartbeatIntervalMs: 53 };
      const ofStore = { snapshotEntries: 1_234, proposalTimeoutMs: 61_000, brokerSessionTimeoutMs: 9_001 };
      const options = {
        ...durations,
        ...ofStore,
        dataDir,
        nodes: 2,
        seed: 77,
        trailingEntries: 45,
        durability: 'os',
      } as const;
      await withCluster('configurations', options, async (cluster) => {
        await cluster.node(2).kill();
        await cluster.node(2).restart();
        const stored = JSON.parse(fs.readFileSync(join(dataDir, 'cluster.json'), 'utf8')) as RaftNodeConfig & {
          clusterId: string;
        };
        const { token } = JSON.parse(fs.readFileSync(join(dataDir, 'lock'), 'utf8')) as { token: string };
        const { clusterId, bootstrap } = stored;
        const member = bootstrap.voters[1];
        const lock = { path: `${dataDir}/lock`, token };
        const files = {
          folder: `${dataDir}/node-2`,
          lock,
          identity: { clusterId, member },
          durability: 'os',
          memory: null,
          diskRecord: new DiskRecord().memory,
        };
        const limits = { ...defaultRaftLimits, trailingEntries: 45 };
        const records = [...raft, ...store].map((config) => config.files?.diskRecord);
        assert.is(new Set(records).size, 6, 'each thread has its own record of disk calls');
        for (const { hello, linkMemory, ...config } of lastTwo(raft)) {
          assert.is(linkMemory, raft[0]?.linkMemory);
          assert.equal([hello.clusterId, hello.member], [clusterId, member]);
          assert.equal(config, { ...durations, files, bootstrap, limits, seed: 77 + hello.instanceId });
        }
        for (const { offsetVersions, initialBrokerIds, ...config } of lastTwo(store)) {
          assert.ok(offsetVersions === store[0]?.offsetVersions && initialBrokerIds === store[0]?.initialBrokerIds);
          assert.equal(config, { ...ofStore, stateMachine: null, files, bootstrap, nodes: 2 });
        }
        assert.is(new Set(raft.map(({ hello }) => hello.instanceId)).size, 3);
        assert.equal([link.length, link[0]?.ends], [1, [1, 2]], 'a link outlives its nodes');
      });
    }),
  ));

test('a wiped node and an added one are new members, and get no first configuration', () =>
  withSpawns(({ raft, store }) =>
    withCluster('new members', { nodes: 3, proposalTimeoutMs: 60_000 }, async (cluster) => {
      await cluster.addNode();
      await cluster.node(2).kill();
      await cluster.node(2).restart({ wipe: true });
      assert.is(new Set(raft.map(({ hello }) => hello.member.incarnation)).size, 5);
      for (const configs of [raft, store])
        assert.equal(
          configs.map(({ bootstrap }) => bootstrap.voters.length),
          [3, 3, 3, 0, 0],
        );
      for (const [position, { hello, files }] of raft.entries())
        assert.equal([files.identity.member, store[position]?.files], [hello.member, files]);
    }),
  ));

test("a user's state machine keeps its module and its checks after a restart, and gets a new record", () =>
  withSpawns(async ({ store }) => {
    for (const compareResults of [true, false]) {
      const options = { nodes: 1, stateMachine: ledgerAt(), compareResults, proposalTimeoutMs: 60_000 };
      await withCluster('own machine', options, async (cluster) => {
        await cluster.client(ledger).add(1);
        await cluster.node(1).kill();
        await cluster.node(1).restart();
        assert.equal(await cluster.client(ledger).amounts(), [1]);
      });
      const [first, second] = lastTwo(store);
      for (const config of [first, second])
        assert.equal([config.stateMachine, config.checksResults], [ledgerAt().href, compareResults]);
      assert.is.not(first.record, second.record);
    }
  }));

test('a restarted node numbers its ReadIndex requests differently, so that an old response cannot confirm a new read', async () => {
  /** By instance. */
  const ids = new Map<number, number[]>();
  const attach = Reflect.get(LinkHost.prototype, 'attach');
  LinkHost.prototype.attach = function (this: LinkHost, hello) {
    const toLink = attach.call(this, hello);
    const { port1: toNode, port2 } = new MessageChannel();
    toNode.on('message', (posted: NodeToLink | FlatFrame) => {
      const frame = unflatten(posted);
      for (const message of frame.kind === 'frame' ? frame.messages : [])
        if (message.kind === 'readIndexRequest') ids.getOrInsert(hello.instanceId, []).push(message.id);
      toLink.postMessage(posted);
    });
    toLink.on('message', (posted) => toNode.postMessage(posted));
    toNode.on('close', () => toLink.close());
    toLink.on('close', () => toNode.close());
    return port2;
  };
  await withCluster('read ids', { nodes: 3, electionTimeoutMs: 3_000, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const [node = 0] = (await leaderAndFollowers(cluster)).followers;
    await cluster.store({ node }).listBrokers();
    await cluster.node(node).kill();
    await cluster.node(node).restart();
    await cluster.store({ node }).listBrokers();
  }).finally(() => (LinkHost.prototype.attach = attach));
  const [before = [], after = []] = ids.values();
  assert.ok(after.length > 0 && after.every((id) => !before.includes(id)), `${before.join()} and ${after.join()}`);
});

test("a cluster that loses its lock ends, writes nothing more, and leaves the new owner's lock", () =>
  withDataDir(async (dataDir) => {
    const contents = () =>
      fs
        .readdirSync(dataDir, { recursive: true, withFileTypes: true })
        .flatMap((entry) =>
          entry.isFile() ? [entry.name, fs.readFileSync(join(entry.parentPath, entry.name), 'latin1')] : [],
        );
    let taken: string[] = [];
    await withCluster(
      'lost lock',
      { nodes: 1, dataDir, stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 },
      async (cluster) => {
        await cluster.client(ledger).add(1);
        fs.writeFileSync(join(dataDir, 'taken'), '{"token":"of another process"}');
        fs.renameSync(join(dataDir, 'taken'), join(dataDir, 'lock'));
        assert.is((await cluster.ended)?.code, 'DataDirInUse');
        taken = contents();
        await rejects(cluster.client(ledger).add(2), { code: 'DataDirInUse' });
      },
    );
    assert.ok(taken.includes('{"token":"of another process"}'));
    assert.equal(contents(), taken);
  }));

test.run();
