/**
 * The cluster object that a test gets. Its methods call routes of the service, so they also work with a cluster of
 * `conclave run` or `drill`.
 */
import type { Cluster } from '../../../cluster/cluster.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { ClusterCalls, type ClusterOptions, type ConsumerGroup } from './api.ts';
import { checkArguments } from './arguments.ts';
import { hideOwnFrames } from './caller-stack.ts';
import type { Client } from './client.ts';
import { Topic } from './topic.ts';

export interface TestClusterOptions extends Omit<ClusterOptions, 'betweenTests' | 'settings'> {
  /** The number of Raft nodes. With `brokers: 0`, the cluster has only these. Default: 1. */
  nodes?: number;
  /** Broker settings, under Kafka's names. */
  settings?: Readonly<Record<string, string | number | boolean>>;
  /** With reset, offsets begin at 0 in each test. With keep, messages and faults stay. Default: clear. */
  betweenTests?: 'clear' | 'reset' | 'keep';
}

/** A cluster that starts before the first test. If you need its addresses earlier, await it. */
export type StartingCluster = TestCluster & PromiseLike<TestCluster>;

type GroupOptions = NonNullable<Parameters<ClusterCalls['consumerGroups']>[0]>;

interface Running {
  readonly launched: {
    readonly url: string;
    readonly bootstrapServers: string;
    readonly schemaRegistryUrl: string | null;
    readonly caCertificate: string | null;
    readonly variables: NodeJS.ProcessEnv;
  };
  readonly cluster: Cluster | null;
}

export class TestCluster extends ClusterCalls {
  static {
    hideOwnFrames(this);
  }

  readonly #running: () => Running;
  readonly #onInProcess: (() => void) | undefined;

  /** `running` throws until the cluster has started. */
  constructor(client: Client, running: () => Running, onInProcess?: () => void) {
    super(client);
    this.#running = running;
    this.#onInProcess = onInProcess;
  }

  /** The addresses for a Kafka client. */
  get bootstrapServers(): string[] {
    return this.#running().launched.bootstrapServers.match(/[^,]+/g) ?? [];
  }

  get schemaRegistryUrl(): string | undefined {
    return this.#running().launched.schemaRegistryUrl ?? undefined;
  }

  get caCertificate(): string | undefined {
    return this.#running().launched.caCertificate ?? undefined;
  }

  /** The URL of the HTTP service and the console. */
  get url(): string {
    return this.#running().launched.url;
  }

  /** The environment variables that point a program at this cluster, such as KAFKA_BOOTSTRAP_SERVERS. */
  get variables(): NodeJS.ProcessEnv {
    return this.#running().launched.variables;
  }

  /** The library's own object, with its store, events and metrics. Throws under `conclave run` and `drill`. */
  get inProcess(): Cluster {
    const { cluster } = this.#running();
    this.#onInProcess?.();
    if (cluster !== null) return cluster;
    throw invalid(
      'inProcess is not available, since the cluster of conclave run or drill is in another process. Use the other helpers.',
    );
  }

  /** The messages of a topic. */
  topic(name: string): Topic {
    checkArguments('topic(name)', arguments);
    return new Topic(this.client, name);
  }

  /** Lists the consumer groups with their lag. With `groupIds` it lists only those, and ignores unknown ids. */
  override async consumerGroups(options?: GroupOptions & { groupIds?: readonly string[] }): Promise<ConsumerGroup[]> {
    checkArguments('consumerGroups(options)', arguments, 'waits');
    const { groupIds, ...others } = options ?? {};
    if (groupIds !== undefined && !Array.isArray(groupIds)) throw invalid('groupIds must be an array of group ids.');
    return (await super.consumerGroups(others)).filter(({ groupId }) => groupIds?.includes(groupId) ?? true);
  }

  /** Calls any route of the HTTP service, such as 'GET /v1/metadata', and resolves with its JSON. */
  call<Result = unknown>(route: string, fields: object = {}): Promise<Result> {
    return this.client.call(route, [], fields);
  }
}
