/**
 * A cluster with threads, and kafkajs on its sockets. kafkajs has no share groups and no consumer without a group, so
 * those are the clients of `wire`.
 */
import { connect } from 'node:net';
import { startCluster, type Cluster } from '../../../src/index.ts';
import type { CopierName } from '../../clients/copiers/copiers.ts';
import { pause } from '../../support/runtime/pause.ts';
import type { Plan } from '../plan.ts';
import { IDLE_TIMEOUT_MS, type Network, type OnStage, type Stage } from '../stage.ts';
import { startReader } from '../wire/readers.ts';
import { connectProducer, startCopier } from './kafkajs-clients.ts';
import { startSlowCopier } from './slow-copier.ts';

export const REAL_PAIRS_AT_ONCE = 4;
const PATIENCE_MS = 30_000;
/** Includes the start of a JVM beside a busy CPU. */
const SLOW_PATIENCE_MS = 120_000;

/**
 * A start costs more than a pair. So a cluster is used again, after a reset without clients and without a baseline.
 * What such a reset leaves behind, only the simulated pairs can show.
 */
export class RealStages {
  readonly #idle: { readonly shape: string; readonly cluster: Cluster }[] = [];
  readonly #client: CopierName | undefined;

  /** `client`: of a slow copier, for the plans of `drawSlowPlan`. */
  constructor(client?: CopierName) {
    this.#client = client;
  }

  readonly onStage: OnStage = async (plan, work) => {
    const shape = `${plan.brokers} ${plan.replicas}`;
    const at = this.#idle.findIndex((each) => each.shape === shape);
    const cluster = (at < 0 ? undefined : this.#idle.splice(at, 1)[0]?.cluster) ?? (await start(plan));
    try {
      const result = await work(stageOf(cluster, this.#client));
      await cluster.setBaseline(null);
      await cluster.reset();
      this.#idle.push({ shape, cluster });
      return result;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  };

  async stop() {
    await Promise.all(this.#idle.splice(0).map(({ cluster }) => cluster.stop()));
  }
}

function start({ brokers: count, replicas }: Plan) {
  const config = { 'default.replication.factor': replicas, 'num.partitions': 1, 'group.initial.rebalance.delay.ms': 0 };
  const brokers = { count, strict: true, eager: true, config, authorization: true };
  return startCluster({
    nodes: 1,
    proposalTimeoutMs: PATIENCE_MS,
    brokerSessionTimeoutMs: PATIENCE_MS,
    brokers,
    schemaRegistry: true,
  });
}

function stageOf(cluster: Cluster, client: CopierName | undefined): Stage {
  const network: Network = {
    brokerIds: cluster.brokerIds,
    sleep: pause,
    unixMs: Date.now,
    connect(id, onData, onClosed) {
      const { hostname: host, port } = new URL(`tcp://${cluster.broker(id).address}`);
      const socket = connect({ host, port: Number(port), noDelay: true });
      socket
        .on('data', onData)
        .on('close', onClosed)
        .on('error', () => undefined);
      return { write: (bytes) => socket.write(bytes), close: () => socket.destroy() };
    },
  };
  const servers = cluster.bootstrapServers;
  return {
    cluster,
    network,
    patienceMs: client === undefined ? PATIENCE_MS : SLOW_PATIENCE_MS,
    idleTimeoutMs: client === undefined ? IDLE_TIMEOUT_MS : PATIENCE_MS,
    registry: registryAt(cluster.schemaRegistryUrl ?? ''),
    producer: (plan) => connectProducer(servers, plan),
    async reader(plan, reading) {
      if (plan.name !== 'copier') return startReader(network, plan, reading);
      return client === undefined
        ? startCopier(servers, network, plan, reading)
        : startSlowCopier(client, servers, plan, reading);
    },
  };
}

function registryAt(url: string): Stage['registry'] {
  return {
    async register(subject, schema) {
      const headers = { 'content-type': 'application/json' };
      const response = await fetch(`${url}/subjects/${subject}/versions`, {
        method: 'POST',
        headers,
        body: JSON.stringify({ schema }),
      });
      const text = await response.text();
      if (!response.ok) throw Object.assign(new Error(text), { code: response.status });
    },
    // The manual: ids stay taken.
    async list() {
      const all = (await (await fetch(`${url}/schemas`)).json()) as {
        subject: string;
        version: number;
        schema: string;
      }[];
      return all.map(({ subject, version, schema }) => [subject, version, schema]);
    },
  };
}
