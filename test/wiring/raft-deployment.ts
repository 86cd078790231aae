/** Three to five Raft nodes, of which a minority may be down. Each change goes through the library or over HTTP. */
import assert from 'node:assert/strict';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster, ClusterOptions, NodeStatus } from '../../src/index.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import { eventually } from '../support/deadline.ts';
import { PATIENT, send } from './calls.ts';
import type { Deployment, Endpoint, Steps, Workload } from './roles.ts';
import { ServedCluster } from './served-cluster.ts';

const EVENT_OF = { kill: 'stopped', stop: 'stopped', pause: 'paused' } as const;

type Fault = keyof typeof EVENT_OF;

export class RaftDeployment implements Deployment {
  readonly faults = {
    kill: () => this.#takeDown('kill', this.#draw.pick(this.#members)),
    'kill the leader': async () => this.#takeDown('kill', await this.#leader()),
    stop: () => this.#takeDown('stop', this.#draw.pick(this.#members)),
    pause: () => this.#takeDown('pause', this.#draw.pick(this.#members)),
    restart: () => this.#reviveDownTo(0),
    wipe: () => this.#wipe(),
    'kill a node that was just wiped': () => this.#wipe((id, wipe) => this.#killBeforePromotion(id, wipe)),
    'add a node': () => this.#add(),
    'remove a node': () => this.#remove(),
    'transfer the leadership': () => this.#transfer(),
  };
  readonly #dataDir: string;
  readonly #draw: Draw;
  /** Null for the metadata. */
  #version: number | null;
  #running: ServedCluster | null = null;
  #members = [1, 2, 3];
  readonly #down = new Map<number, Fault>();

  constructor(dataDir: string, version: number | null, draw: Draw) {
    this.#dataDir = dataDir;
    this.#version = version;
    this.#draw = draw;
  }

  get #served(): ServedCluster {
    return must(this.#running, 'the cluster has started');
  }

  get #cluster(): Cluster {
    return this.#served.cluster;
  }

  get #up(): number[] {
    return this.#members.filter((id) => !this.#down.has(id));
  }

  writers(): readonly Endpoint[] {
    return this.#served.writers;
  }

  readers(): readonly Endpoint[] {
    return [...this.writers(), ...this.#up.map((id) => this.#served.endpointAt(id))];
  }

  interludes(workload: Workload): Steps {
    return {
      'cut all links': () => this.#cutLinks(workload),
      'fail a transfer to the preferred leader': () => this.#failTransfer(workload),
      [this.#version === null ? 'restart the cluster' : 'upgrade']: () => this.#startAgain(workload),
    };
  }

  async withDisturbedCalls(round: () => Promise<void>): Promise<void> {
    const fault = await this.#cluster.disturbCalls({ rate: 0.1 });
    await round().finally(() => fault.end());
  }

  async start(options?: ClusterOptions): Promise<void> {
    this.#running = await ServedCluster.start(this.#dataDir, this.#version, options);
    assert.deepEqual(this.#cluster.nodeIds, this.#members);
  }

  /** Ends with a change of members, which `recentEvents()` must therefore name. */
  async finish(workload: Workload): Promise<void> {
    await this.#reviveDownTo(0);
    await (this.#members.length > 3 ? this.#remove() : this.#add());
    await this.#checkAllNodes(workload);
    await this.#served.checkEvents(this.#members);
  }

  async close(): Promise<void> {
    await this.#running?.stop();
  }

  async #checkAllNodes(workload: Workload): Promise<void> {
    await this.#reviveDownTo(0);
    const { nodes } = await this.#cluster.waitForHealthy(PATIENT);
    assert.deepEqual(
      nodes.map(({ id, voter }) => ({ id, voter })),
      this.#members.map((id) => ({ id, voter: true })),
    );
    for (const id of this.#members) await workload.checkState(this.#served.endpointAt(id), 'local');
  }

  async #startAgain(workload: Workload): Promise<void> {
    await this.#checkAllNodes(workload);
    await this.#served.checkEvents(this.#members);
    await this.close();
    if (this.#version !== null) {
      this.#version += 1;
      workload.migrate();
    }
    await this.start();
    for (const endpoint of this.readers()) await workload.checkState(endpoint, 'linearizable');
  }

  /** Only this step has a preferred leader, since the others choose the leader themselves. */
  async #failTransfer(workload: Workload): Promise<void> {
    const id = this.#draw.pick(this.#members);
    await this.#checkAllNodes(workload);
    await this.close();
    await this.start({ preferredLeaders: [id] });
    await this.#takeDown('kill', id);
    await assert.rejects(this.#cluster.transferLeadership(id, { timeoutMs: 200 }));
    await this.#revive(id);
    await eventually(async () => (await this.#leader()) === id, `node ${id} leads again`);
    await this.#checkAllNodes(workload);
    await this.close();
    await this.start();
  }

  /** First cuts off one node, and then all. */
  async #cutLinks(workload: Workload): Promise<void> {
    await this.#checkAllNodes(workload);
    const leader = await this.#leader();
    const alone = this.#draw.pick(this.#members.filter((id) => id !== leader));
    const cuts = [
      { groups: [[alone], this.#members.filter((id) => id !== alone)], endpoint: this.#served.endpointAt(alone) },
      { groups: this.#members.map((id) => [id]), endpoint: this.#draw.pick(this.writers()) },
    ];
    for (const { groups, endpoint } of cuts) {
      await this.#perform('POST /v1/partition', { groups }, () => this.#cluster.partition(groups));
      await workload.checkCutOff(endpoint);
      await workload.checkState(endpoint, 'local');
    }
    await this.#perform('POST /v1/heal', {}, () => this.#cluster.heal());
  }

  async #takeDown(fault: Fault, id: number): Promise<void> {
    if (this.#down.has(id)) await this.#revive(id);
    await this.#reviveDownTo(minorityOf(this.#members.length) - 1);
    this.#down.set(id, fault);
    await this.#perform(`POST /v1/nodes/${id}/${fault}`, {}, () => this.#cluster.node(id)[fault]());
    this.#served.expectedEvents.push(`${id} ${EVENT_OF[fault]}`);
    const { role, paused, stopReason } = await this.#cluster.node(id).status();
    if (fault === 'pause') assert.equal(paused, true);
    else assert.deepEqual([role, stopReason], ['stopped', fault === 'kill' ? 'killed' : 'stopped']);
  }

  async #reviveDownTo(count: number): Promise<void> {
    while (this.#down.size > count) await this.#revive(this.#draw.pick([...this.#down.keys()]));
  }

  async #revive(id: number): Promise<void> {
    const node = this.#cluster.node(id);
    const isPaused = this.#down.get(id) === 'pause';
    if (isPaused) await this.#perform(`POST /v1/nodes/${id}/resume`, {}, () => node.resume());
    else await this.#perform(`POST /v1/nodes/${id}/restart`, {}, () => node.restart(PATIENT));
    this.#served.expectedEvents.push(`${id} ${isPaused ? 'resumed' : 'started'}`);
    this.#down.delete(id);
  }

  /** The node counts as down until its promotion is committed. */
  async #wipe(around = (_id: number, wipe: () => Promise<void>) => wipe()): Promise<void> {
    const id = this.#draw.pick(this.#members);
    await this.#takeDown('kill', id);
    await this.#served.changeMembers(this.#members, async () => {
      const node = this.#cluster.node(id);
      const body = { wipe: true };
      await around(id, async () => {
        await this.#perform(`POST /v1/nodes/${id}/restart`, body, () => node.restart({ ...PATIENT, ...body }));
        this.#served.expectedEvents.push(`${id} started`);
      });
      await eventually(async () => isCommittedVoter(await node.status()), `node ${id} votes again`);
    });
    this.#down.delete(id);
  }

  /** Without its links, the node cannot catch up, and so is not promoted before the kill. */
  async #killBeforePromotion(id: number, wipe: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster;
    await cluster.partition([[id], this.#members.filter((other) => other !== id)]);
    await wipe();
    await cluster.node(id).kill();
    await cluster.heal();
    await cluster.node(id).restart(PATIENT);
    this.#served.expectedEvents.push(`${id} stopped`, `${id} started`);
  }

  async #add(): Promise<void> {
    if (this.#members.length === 5) await this.#remove();
    const { cluster, service } = this.#served;
    const overHttp = this.#draw.chance(0.5);
    const { id } = await (overHttp
      ? send<NodeStatus>(service.url, 'POST /v1/nodes', { ...PATIENT, body: {} })
      : cluster.addNode(PATIENT));
    assert.ok(!this.#members.includes(id), 'a new node has a new id');
    assert.equal((await cluster.node(id).status()).voter, true);
    this.#members = [...this.#members, id].sort((a, b) => a - b);
    this.#served.expectedEvents.push(`${id} started`);
    assert.deepEqual(cluster.nodeIds, this.#members);
  }

  async #remove(): Promise<void> {
    if (this.#members.length === 3) await this.#add();
    await this.#reviveDownTo(minorityOf(this.#members.length - 1));
    const id = this.#draw.pick(this.#members);
    if (this.#down.get(id) === 'pause') await this.#revive(id);
    this.#members = this.#members.filter((other) => other !== id);
    await this.#served.changeMembers(this.#members, () =>
      this.#perform(`DELETE /v1/nodes/${id}`, undefined, () => this.#cluster.removeNode(id, PATIENT)),
    );
    if (!this.#down.delete(id)) this.#served.expectedEvents.push(`${id} stopped`);
    this.#served.expectedEvents.push(`${id} removed`);
  }

  async #transfer(): Promise<void> {
    const id = this.#draw.pick(this.#up);
    await this.#perform(`POST /v1/nodes/${id}/transfer`, {}, () => this.#cluster.transferLeadership(id, PATIENT));
  }

  async #leader(): Promise<number> {
    return (await this.#cluster.waitForLeader(PATIENT)).id;
  }

  async #perform(call: string, body: object | undefined, inLibrary: () => Promise<void>): Promise<void> {
    await (this.#draw.chance(0.5) ? send(this.#served.service.url, call, { ...PATIENT, body }) : inLibrary());
  }
}

const minorityOf = (voters: number): number => Math.floor((voters - 1) / 2);

function isCommittedVoter({ voter, role, commitIndex, lastLogIndex }: NodeStatus): boolean {
  return voter && role !== 'learner' && commitIndex > 0 && commitIndex === lastLogIndex;
}
