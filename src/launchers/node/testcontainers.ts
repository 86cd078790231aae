/** `conclave/testcontainers`: takes the place of the `KafkaContainer` of `@testcontainers/kafka`, without Docker. */
import { randomUUID } from 'node:crypto';
import { invalid } from '../../errors/errors.js';
import { blameCallerOf, hideOwnFrames } from './caller-stack.js';
import { Client } from './client.js';
import { optionsOfContainer } from './container-options.js';
import { launchHere } from './launch.js';
import { TestCluster } from './test-cluster.js';

type Port = number | string | { readonly container: number; readonly host: number };
type Refused = (...given: unknown[]) => never;

const KAFKA_PORT = 9093;
const NETWORK = "other containers cannot reach it, so give them Conclave's image instead";
const SETTINGS = 'give the settings of the broker to withEnvironment()';
const FILES = 'the broker reads the files of this machine, so name their paths in withEnvironment()';
const SECURITY = 'give the flags for TLS and users to testCluster(), in its option arguments';
const HELPERS = 'use the helpers of container.cluster, such as createTopic()';

/**
 * One broker that creates topics with one partition. It keeps its messages until `stop()` or the end of the process.
 */
export class KafkaContainer {
  static {
    hideOwnFrames(this);
  }

  #environment: Readonly<Record<string, string>> = {};
  #port: number | null = null;
  #hasZooKeeper: boolean;
  readonly #ignored = (..._given: unknown[]): this => this;

  // These do not change what a client sees.
  readonly withName = this.#ignored;
  readonly withHostname = this.#ignored;
  readonly withNetworkAliases = this.#ignored;
  readonly withLabels = this.#ignored;
  readonly withReuse = this.#ignored;
  readonly withAutoCleanup = this.#ignored;
  readonly withAutoRemove = this.#ignored;
  readonly withStartupTimeout = this.#ignored;
  readonly withWaitStrategy = this.#ignored;
  readonly withHealthCheck = this.#ignored;
  readonly withPullPolicy = this.#ignored;
  readonly withPlatform = this.#ignored;
  readonly withUser = this.#ignored;
  readonly withPrivilegedMode = this.#ignored;
  readonly withSecurityOpt = this.#ignored;
  readonly withAddedCapabilities = this.#ignored;
  readonly withDroppedCapabilities = this.#ignored;
  readonly withIpcMode = this.#ignored;
  readonly withWorkingDir = this.#ignored;
  readonly withTmpFs = this.#ignored;
  readonly withUlimits = this.#ignored;
  readonly withResourcesQuota = this.#ignored;
  readonly withSharedMemorySize = this.#ignored;
  readonly withDefaultLogDriver = this.#ignored;
  readonly withLogConsumer = this.#ignored;

  readonly withNetwork = refused('withNetwork', NETWORK);
  readonly withNetworkMode = refused('withNetworkMode', NETWORK);
  readonly withExtraHosts = refused('withExtraHosts', NETWORK);
  readonly withCommand = refused('withCommand', SETTINGS);
  readonly withEntrypoint = refused('withEntrypoint', SETTINGS);
  readonly withBindMounts = refused('withBindMounts', FILES);
  readonly withCopyFilesToContainer = refused('withCopyFilesToContainer', FILES);
  readonly withCopyDirectoriesToContainer = refused('withCopyDirectoriesToContainer', FILES);
  readonly withCopyContentToContainer = refused('withCopyContentToContainer', FILES);
  readonly withCopyArchivesToContainer = refused('withCopyArchivesToContainer', FILES);
  readonly withCopyToContainerOptions = refused('withCopyToContainerOptions', FILES);
  readonly withSaslSslListener = refused('withSaslSslListener', SECURITY);

  /** Confluent's images before 8 run with ZooKeeper, and so did the default image of older Testcontainers. */
  constructor(image?: string) {
    this.#hasZooKeeper = image === undefined || /:[0-7]\.[^/]*$/.test(image);
  }

  withKraft(): this {
    this.#hasZooKeeper = false;
    return this;
  }

  withZooKeeper(_host: string, _port: number): this {
    this.#hasZooKeeper = true;
    return this;
  }

  /** `KAFKA_*` variables become settings of the broker. */
  withEnvironment(environment: Readonly<Record<string, string>>): this {
    this.#environment = { ...this.#environment, ...environment };
    return this;
  }

  /** `{ container: 9093, host }` fixes the port of the broker. */
  withExposedPorts(...ports: Port[]): this {
    for (const port of ports) if (typeof port === 'object' && port.container === KAFKA_PORT) this.#port = port.host;
    return this;
  }

  async start(): Promise<StartedKafkaContainer> {
    // Strict brokers are like Kafka 4. With ZooKeeper, kafkajs can still subscribe to a topic that does not exist yet.
    const preferred = { brokers: 1, strict: !this.#hasZooKeeper };
    const acquired = await launchHere(optionsOfContainer(this.#environment, this.#port), preferred);
    const cluster = new TestCluster(new Client(() => Promise.resolve(acquired)), () => acquired);
    return new StartedKafkaContainer(cluster, () => acquired.release());
  }
}

export class StartedKafkaContainer implements AsyncDisposable {
  static {
    hideOwnFrames(this);
  }

  /** The helpers and the faults. */
  readonly cluster: TestCluster;
  readonly #release: () => Promise<void>;
  readonly #id = randomUUID().replaceAll('-', '');

  readonly exec = refused('exec', HELPERS);
  readonly logs = refused('logs', HELPERS);
  readonly commit = refused('commit', HELPERS);
  readonly getNetworkNames = refused('getNetworkNames', NETWORK);
  readonly getNetworkId = refused('getNetworkId', NETWORK);
  readonly getIpAddress = refused('getIpAddress', NETWORK);
  readonly copyFilesToContainer = refused('copyFilesToContainer', FILES);
  readonly copyDirectoriesToContainer = refused('copyDirectoriesToContainer', FILES);
  readonly copyContentToContainer = refused('copyContentToContainer', FILES);
  readonly copyArchiveToContainer = refused('copyArchiveToContainer', FILES);
  readonly copyArchiveFromContainer = refused('copyArchiveFromContainer', FILES);

  constructor(cluster: TestCluster, release: () => Promise<void>) {
    this.cluster = cluster;
    this.#release = release;
  }

  getHost(): string {
    return this.#address().hostname;
  }

  getMappedPort(port: number | string, _protocol?: string): number {
    if (Number.parseInt(String(port), 10) === KAFKA_PORT) return this.getFirstMappedPort();
    throw invalid(
      `getMappedPort(${port}) needs a container, and Conclave has none: clients use the port ${KAFKA_PORT}`,
    );
  }

  getFirstMappedPort(): number {
    return Number(this.#address().port);
  }

  getId(): string {
    return this.#id;
  }

  getName(): string {
    return `/conclave-${this.#id}`;
  }

  getHostname(): string {
    return this.getHost();
  }

  getLabels(): Record<string, string> {
    return {};
  }

  /** The messages and the address stay. */
  async restart(_options?: object): Promise<void> {
    const brokers = (await this.cluster.listBrokers()).map(({ id }) => this.cluster.broker(id));
    await Promise.all(brokers.map((broker) => broker.kill()));
    await Promise.all(brokers.map((broker) => broker.restart()));
    await this.cluster.waitForHealthy({ brokers: true });
  }

  async stop(_options?: object): Promise<{ getId(): string }> {
    await this.#release();
    return { getId: () => this.#id };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  #address(): URL {
    return new URL(`kafka://${this.cluster.bootstrapServers[0] ?? ''}`);
  }
}

function refused(name: string, advice: string): Refused {
  return function refuse(): never {
    return blameCallerOf(refuse)(invalid(`${name}() needs a container, and Conclave has none: ${advice}`));
  };
}
