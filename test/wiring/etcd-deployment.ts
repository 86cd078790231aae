/** Two or three processes on one prefix of etcd, each with its service. A minority of etcd's members may be down. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { must } from '../../src/base/errors/assert.ts';
import { connectStateMachine, connectStore, type ConnectedStateMachine, type ConnectedStore } from '../../src/index.ts';
import type { Service } from '../../src/service/service.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import type { EtcdCluster, EtcdMember } from '../support/etcd/etcd-cluster.ts';
import { optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { accountsOf, MIGRATION_MS, moduleOf } from '../support/machines/accounts-machine.ts';
import { PATIENT, read, send } from './calls.ts';
import type { Deployment, Endpoint, Steps, Workload } from './roles.ts';
import { serve } from './serve.ts';

/** With this, a replay outlasts the second for which a status waits. */
const SLOW_BALLAST_MS = 120;

interface Process extends Endpoint {
  readonly handle: ConnectedStore | ConnectedStateMachine;
  readonly service: Service;
}

export class EtcdDeployment implements Deployment {
  readonly faults = {
    'kill a member of etcd': () => this.#kill(this.#draw.pick(this.#etcd.members)),
    'kill the leader of etcd': async () => this.#kill(await this.#etcd.leader()),
    'restart etcd': () => this.#reviveMembers(),
  };
  readonly #etcd: EtcdCluster;
  readonly #draw: Draw;
  readonly #prefix = `/wiring-${randomUUID()}`;
  readonly #processes: Process[] = [];
  /** The version of the code that new processes run. Null for the metadata. */
  #version: number | null;

  constructor(etcd: EtcdCluster, version: number | null, draw: Draw) {
    this.#etcd = etcd;
    this.#version = version;
    this.#draw = draw;
  }

  writers(): readonly Endpoint[] {
    return this.#processes;
  }

  readers(): readonly Endpoint[] {
    return this.#processes;
  }

  interludes(workload: Workload): Steps {
    return {
      'add a process': () => this.#addAfterLongLog(workload),
      'replace a process': () => this.#replace(this.#draw.pick(this.#processes), workload),
      'kill all of etcd': () => this.#killAll(workload),
      ...(this.#version !== null && {
        'upgrade in the library': () => this.#upgrade(workload, upgradeInLibrary),
        'upgrade over HTTP': () => this.#upgrade(workload, upgradeOverHttp),
      }),
    };
  }

  async start(): Promise<void> {
    await this.#connect();
    await this.#connect();
  }

  async finish(workload: Workload): Promise<void> {
    await this.#reviveMembers();
    for (const process of this.#processes) await workload.checkState(process, 'linearizable');
    await workload.checkState(await this.#connect(), 'local');
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes].map((process) => this.#disconnect(process)));
  }

  async #connect(ballastMs = 0): Promise<Process> {
    const options = optionsAt(this.#etcd, this.#draw.integer(0, 3), {
      prefix: this.#prefix,
      startTimeoutMs: PATIENT.timeoutMs,
      snapshotEntries: 200,
      trailingEntries: 100,
    });
    const process = await (this.#version === null
      ? connectMetadata(options)
      : connectAccounts(options, this.#version, ballastMs));
    this.#processes.push(process);
    return process;
  }

  async #disconnect(process: Process): Promise<void> {
    this.#processes.splice(this.#processes.indexOf(process), 1);
    await process.service.close();
    await process.handle.close();
    assert.equal(await process.handle.ended, null);
  }

  async #addAfterLongLog(workload: Workload): Promise<void> {
    if (this.#processes.length === 3) await this.#disconnect(this.#draw.pick(this.#processes));
    const { handle } = this.#draw.pick(this.#processes);
    // Otherwise a snapshot might become due, and replace the long log.
    if ('takeSnapshot' in handle) await read((wait) => handle.takeSnapshot(wait));
    await workload.lengthenLog();
    const { appliedIndex } = await read(() => handle.status());
    const added = await this.#connect(SLOW_BALLAST_MS);
    // A local read may queue behind an unfinished replay and so hide it. The status does not wait that long.
    const [status] = await Promise.all([read(() => added.handle.status()), workload.checkState(added, 'local')]);
    assert.ok(status.appliedIndex >= appliedIndex, 'a new process has applied the existing log');
  }

  async #replace(process: Process, workload: Workload): Promise<void> {
    await this.#disconnect(process);
    await workload.checkState(await this.#connect(), 'local');
  }

  /** Replaces each process with one that has the new code, which changes nothing until the upgrade. */
  async #upgrade(workload: Workload, upgrade: (process: Process, to: number) => Promise<void>): Promise<void> {
    this.#version = must(this.#version, 'a definition runs') + 1;
    for (const process of [...this.#processes]) await this.#replace(process, workload);
    await upgrade(this.#draw.pick(this.#processes), this.#version);
    workload.migrate();
    for (const process of this.#processes) await workload.checkState(process, 'linearizable');
  }

  async #kill(member: EtcdMember): Promise<void> {
    await this.#reviveMembers();
    await member.kill();
  }

  async #killAll(workload: Workload): Promise<void> {
    const process = this.#draw.pick(this.#processes);
    await workload.checkState(process, 'linearizable');
    await Promise.all(this.#etcd.members.map((member) => member.kill()));
    await workload.checkCutOff(process);
    await workload.checkState(process, 'local');
    await this.#reviveMembers();
  }

  async #reviveMembers(): Promise<void> {
    await Promise.all(this.#etcd.members.filter(({ running }) => !running).map((member) => member.start()));
  }
}

type Options = ReturnType<typeof optionsAt>;

const lacksMethod = (): never => assert.fail('This process runs the other state machine.');

async function connectMetadata(options: Options): Promise<Process> {
  const handle = await connectStore({ ...options, proposalTimeoutMs: 3_600_000, brokerSessionTimeoutMs: 3_600_000 });
  const service = await serve(handle);
  return { handle, service, url: service.url, store: () => handle, client: lacksMethod, watch: lacksMethod };
}

/** The default timeout is shorter than a migration, so an upgrade succeeds only with a longer one of its own. */
async function connectAccounts(options: Options, version: number, ballastMs: number): Promise<Process> {
  const proposalTimeoutMs = MIGRATION_MS / 2;
  const handle = await connectStateMachine({
    ...options,
    proposalTimeoutMs,
    stateMachine: moduleOf(version, ballastMs),
  });
  const definition = accountsOf(version);
  const service = await serve({ name: 'accounts', definition, runner: handle });
  return {
    handle,
    service,
    url: service.url,
    store: lacksMethod,
    client: (given) => handle.client(definition, given),
    watch: (given) => handle.watch(definition, given),
  };
}

async function upgradeInLibrary({ handle }: Process, to: number): Promise<void> {
  assert.deepEqual(await (handle as ConnectedStateMachine).upgrade(PATIENT), { version: to });
}

/** Sends no timeout. The route's first read may then time out, but the upgrade itself may not. */
async function upgradeOverHttp({ url }: Process, to: number): Promise<void> {
  for (const call of ['POST /v1/upgrade/dry-run', 'POST /v1/upgrade'])
    assert.deepEqual(await read(() => send(url, call, { body: {} })), { from: to - 1, to });
}
