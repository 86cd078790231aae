/** An operator who uses every remedy at random, and a model of the writes that each of three nodes must hold. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { recover, repair, restoreSnapshot, startCluster, type Cluster } from '../../src/index.ts';
import { backUp } from '../../src/offline/back-up.ts';
import { onWindows } from '../../src/base/platform/system.ts';
import type { Draw } from '../../src/simulation/testing.ts';
import { storedNameOf } from '../../src/definitions/calls/methods.ts';
import { codeOf } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { damageLog } from '../support/storage/data-dirs.ts';

const IDS = [1, 2, 3];
const WAIT = { timeoutMs: 120_000 };
const OPTIONS = { reuseThreads: true, proposalTimeoutMs: 120_000, snapshotEntries: 100 };
const KILLED_UPGRADE = fileURLToPath(new URL('killed-upgrade.ts', import.meta.url));

type Steps = Record<string, (id: number) => unknown>;

export class Operator {
  readonly history: string[] = [];
  readonly #root: string;
  readonly #random: Draw;
  #dataDir: string;
  #cluster: Cluster | null = null;
  /** What the next start must serve. */
  #required: readonly number[] = [];
  /** A node without an entry was wiped, or emptied by a recovery. */
  #held = new Map<number, readonly number[]>();
  #backup: readonly number[] | null = null;
  #killed: number | null = null;
  /** The version of the deployed code. */
  #version = 1;
  #lastAmount = 0;
  #setAside: string[] = [];

  constructor(root: string, random: Draw) {
    this.#root = root;
    this.#random = random;
    this.#dataDir = join(root, 'data');
  }

  async run(stepCount: number): Promise<void> {
    try {
      await this.#start();
      while (this.history.length < stepCount) await this.#step();
      await this.#stop();
      await this.#start();
      this.#checkSetAside();
    } finally {
      await this.#stop();
    }
  }

  async #step(): Promise<void> {
    const steps = this.#cluster === null ? this.#whileStopped() : this.#whileRunning(this.#cluster);
    const [name, step] = this.#random.pick(Object.entries(steps));
    const times = ['recover', 'repair', 'backUp', 'restore'].includes(name) ? this.#random.pick([1, 2]) : 1;
    for (let time = 0; time < times; time += 1) {
      const id = this.#random.pick(IDS);
      this.history.push(`${name} ${id}`);
      await step(id);
      this.#checkSetAside();
    }
  }

  #whileRunning(cluster: Cluster): Steps {
    return {
      write: () => this.#write(cluster),
      kill: async (id) => {
        await cluster.node((this.#killed ??= id)).kill();
        await this.#write(cluster);
      },
      wipe: async (id) => {
        const node = cluster.node(this.#killed ?? id);
        await node.kill();
        await node.restart({ wipe: true, ...WAIT });
        await this.#settle(cluster);
      },
      backUp: async () => {
        await cluster.saveSnapshot(join(this.#root, 'backup'));
        this.#backup = this.#required;
      },
      killAll: async () => {
        await Promise.all(IDS.map((id) => cluster.node(id).kill()));
        await this.#stop();
      },
      stop: () => this.#stop(),
    };
  }

  #whileStopped(): Steps {
    const dataDir = this.#dataDir;
    const restored = join(this.#root, `restored-${this.history.length}`);
    return {
      start: () => this.#start(),
      upgrade: () => this.#upgrade(),
      undoWrongUpgrade: () => this.#undoWrongUpgrade(restored),
      recover: (id) => this.#recover(id),
      wipe: (id) => {
        if (this.#held.size < IDS.length) return;
        fs.rmSync(join(dataDir, `node-${id}`), { recursive: true });
        this.#held.delete(id);
      },
      repair: async (id) => {
        const areAllLevel = IDS.every((each) => this.#held.get(each) === this.#required);
        if (areAllLevel && fs.existsSync(join(dataDir, `node-${id}/log-00000001`))) damageLog(dataDir, id);
        assert.equal((await repair(dataDir)).lost, []);
      },
      backUp: async () => {
        const stateMachine = { module: ledgerAt(`version=${this.#version}`).href, name: storedNameOf(ledger) };
        const options = { signal: new AbortController().signal, onProgress: () => undefined };
        await backUp({ dataDir, stateMachine }, join(this.#root, 'backup'), options);
        this.#backup = this.#required;
      },
      restore: async () => {
        if (this.#backup === null) return;
        const code = await codeOf(restoreSnapshot(join(this.#root, 'backup'), restored, { stateMachine: ledger }));
        assert.is(code, restored === this.#dataDir ? 'InvalidArgument' : '');
        this.#dataDir = restored;
        this.#required = this.#backup;
        this.#held = new Map(IDS.map((id) => [id, this.#required]));
      },
    };
  }

  async #recover(fromNode: number): Promise<void> {
    const held = this.#held.get(fromNode);
    const code = await codeOf(recover(this.#dataDir, { fromNode, acceptDataLoss: true }));
    assert.is(code, held === undefined ? 'InvalidArgument' : '', 'only a node with data can be the source');
    if (held === undefined) return;
    this.#required = held;
    this.#held = new Map([[fromNode, held]]);
  }

  async #upgrade(): Promise<void> {
    this.#version += 1;
    this.#killStartAtRandom(`version=${this.#version}`);
    await this.#start();
    assert.is((await this.#cluster?.status())?.version, this.#version);
  }

  async #undoWrongUpgrade(restored: string): Promise<void> {
    const version = this.#version + 1;
    const parameters = `version=${version}&lossy=${version}`;
    this.#killStartAtRandom(parameters);
    this.#cluster = await this.#open(parameters);
    assert.equal(await this.#cluster.client(ledger).amounts(), []);
    await this.#stop();
    const backups = fs.readdirSync(this.#dataDir).filter((name) => name.startsWith(`before-version-${version}`));
    await restoreSnapshot(join(this.#dataDir, this.#random.pick(backups)), restored, { stateMachine: ledger });
    this.#dataDir = restored;
    await this.#start();
  }

  #killStartAtRandom(parameters: string): void {
    if (this.#random.pick([true, false])) return;
    const moment = this.#random.pick(['saving', 'saved', '1', '5', '50']);
    this.history.push(`killed start ${moment}`);
    const { stderr, status } = spawnSync(process.execPath, [KILLED_UPGRADE, this.#dataDir, parameters, moment]);
    // Windows has no signals.
    assert.is(status, onWindows ? 1 : null, String(stderr));
  }

  async #open(parameters: string): Promise<Cluster> {
    return await startCluster({
      ...OPTIONS,
      stateMachine: ledgerAt(parameters),
      dataDir: this.#dataDir,
    });
  }

  async #start(): Promise<void> {
    this.#cluster = await this.#open(`version=${this.#version}`);
    const served = await this.#cluster.client(ledger).amounts();
    assert.equal(served.slice(0, this.#required.length), this.#required, 'a start serves every write');
    this.#required = served;
    await this.#settle(this.#cluster);
  }

  async #stop(): Promise<void> {
    await this.#cluster?.stop();
    this.#cluster = null;
  }

  async #settle(cluster: Cluster): Promise<void> {
    this.#killed = null;
    await cluster.waitForHealthy(WAIT);
    await this.#write(cluster);
  }

  async #write(cluster: Cluster): Promise<void> {
    const client = cluster.client(ledger);
    const amounts = Array.from({ length: this.#random.pick([1, 5, 70]) }, () => (this.#lastAmount += 1));
    const results = await Promise.all(amounts.map(async (amount) => ({ amount, ...(await client.add(amount)) })));
    results.sort((one, other) => one.index - other.index);
    this.#required = [...this.#required, ...results.map(({ amount }) => amount)];
    const index = results.at(-1)?.index ?? 0;
    for (const id of IDS.filter((each) => each !== this.#killed)) {
      await eventually(async () => (await cluster.node(id).dump({ state: false })).appliedIndex >= index, 'the write');
      this.#held.set(id, this.#required);
    }
  }

  /** Their names may change, so it compares only their contents. */
  #checkSetAside(): void {
    const dataDirs = fs.readdirSync(this.#root).filter((name) => /^(data|restored)/.test(name));
    const present = dataDirs.flatMap((dataDir) =>
      fs
        .readdirSync(join(this.#root, dataDir))
        .filter((name) => /\.old|^before-version-/.test(name))
        .map((name) => hashOf(join(this.#root, dataDir, name))),
    );
    assert.ok(
      this.#setAside.every((hash) => present.includes(hash)),
      'what was set aside is unchanged',
    );
    this.#setAside = present;
  }
}

/** Log files are preallocated, and this test fills only their beginning. */
function hashOf(path: string): string {
  const stats = fs.statSync(path);
  if (stats.isDirectory())
    return fs
      .readdirSync(path)
      .map((name) => `${name}:${hashOf(join(path, name))}`)
      .join();
  const bytes = Buffer.alloc(Math.min(stats.size, 256 * 1024));
  const file = fs.openSync(path, 'r');
  fs.readSync(file, bytes);
  fs.closeSync(file);
  return `${stats.size}:${stats.mtimeMs}:${createHash('sha256').update(bytes).digest('hex')}`;
}
