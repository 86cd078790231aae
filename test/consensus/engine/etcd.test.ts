/** The contract of an engine, for the log in etcd: its actors over a real etcd of one member. */
import { randomUUID } from 'node:crypto';
import { MessageChannel } from 'node:worker_threads';
import { must } from '../../../src/base/errors/assert.ts';
import type { EtcdLogControl } from '../../../src/etcd/etcd-messages.ts';
import { createActorSystem, type Actor } from '../../../src/runtime/actor-system.ts';
import { etcdProgram, startEtcdCluster, type EtcdCluster } from '../../support/etcd/etcd-cluster.ts';
import { engineContract } from './contract.ts';
import { type Ground, type RunningEngine, TRAILING_ENTRIES } from './ground.ts';
import type { EtcdActors } from '../../../src/etcd/etcd-actors.ts';

const TIMEOUT_MS = 5_000;
const CONTROLLER_TIMEOUT_MS = 500;

/** Each ground has its own prefix. */
class EtcdGround implements Ground {
  readonly #cluster: EtcdCluster;
  readonly #prefix = `/contract/${randomUUID()}/`;
  readonly #system = createActorSystem<EtcdActors>(null);
  #first: Actor<EtcdActors['etcd-log']> | null = null;

  constructor(cluster: EtcdCluster) {
    this.#cluster = cluster;
  }

  first(): Promise<RunningEngine> {
    return this.another();
  }

  another(): Promise<RunningEngine> {
    const host = new MessageChannel();
    const store = new MessageChannel();
    const log = {
      writer: randomUUID(),
      prefix: this.#prefix,
      controllerTimeoutMs: CONTROLLER_TIMEOUT_MS,
      trailingEntries: TRAILING_ENTRIES,
    };
    const nobody = { username: null, password: null, caFile: null, certFile: null, keyFile: null };
    const access = { endpoints: this.#cluster.endpoints, prefix: this.#prefix, ...nobody };
    const actor = this.#system.spawn('etcd-log', {
      name: 'the log',
      callTimeoutMs: TIMEOUT_MS,
      config: { access, tls: null, log },
      ports: { host: host.port2, store: store.port2 },
    });
    this.#first ??= actor;
    return Promise.resolve({ actor, host: host.port1, store: store.port1 });
  }

  async lastIndex(): Promise<number> {
    return (await this.#status()).head.index;
  }

  /** The transaction that names the snapshot also trims the log. */
  async trimmed(): Promise<boolean> {
    return (await this.#status()).snapshotIndex > TRAILING_ENTRIES;
  }

  async isolate(): Promise<void> {
    await Promise.all(this.#cluster.members.map((member) => member.kill()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#system.close();
    for (const member of this.#cluster.members) if (!member.running) await member.start();
  }

  #status(): Promise<ReturnType<EtcdLogControl['status']>> {
    return must(this.#first, 'an engine').status();
  }
}

const program = etcdProgram('the contract of an engine on etcd');
let cluster: EtcdCluster | null = null;

const contract = engineContract('a log in etcd', {
  isAbsent: program === null,
  async before() {
    if (program !== null) cluster = await startEtcdCluster(program, { size: 1 });
  },
  open: () => Promise.resolve(new EtcdGround(must(cluster, 'started before'))),
  async after() {
    await cluster?.[Symbol.asyncDispose]();
  },
});
contract.run();
