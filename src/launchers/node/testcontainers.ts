/** `conclave/testcontainers`: takes the place of the `KafkaContainer` of `@testcontainers/kafka`, without Docker. */
import { randomUUID } from 'node:crypto';
import { invalid } from '../../base/errors/errors.ts';
import { blameCallerOf, hideOwnFrames } from './client/caller-stack.ts';
import { Client } from './client/client.ts';
import { optionsOfContainer } from './client/container-options.ts';
import { launchHere } from './client/launch.ts';
import { TestCluster } from './client/test-cluster.ts';

type Port = number | string | { readonly container: number; readonly host: number };
/** The argument of the lifecycle hooks. */
export interface Inspection {
  readonly name: string;
  readonly hostname: string;
  readonly labels: Record<string, string>;
}

type Refused = (...given: unknown[]) => never;

const KAFKA_PORT = 9093;
const KRAFT_CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw';
/** The default image of older Testcontainers releases. */
const DEFAULT_IMAGE = 'confluentinc/cp-kafka:7.2.2';
const NETWORK =
  "Replace a registry container with withSchemaRegistry(), and use Conclave's image for other containers.";
const SETTINGS = 'Pass the broker settings to withEnvironment().';
const FILES = "The broker reads this machine's files, so pass their paths to withEnvironment().";
const SECURITY = 'Pass the flags for TLS and users in the arguments option of testCluster().';
const HELPERS = 'Use the helpers of container.cluster, such as createTopic().';

/** Methods that are ignored, since they do not change what a client sees. */
const IGNORED = [
  'withName',
  'withHostname',
  'withNetworkAliases',
  'withLabels',
  'withReuse',
  'withAutoCleanup',
  'withAutoRemove',
  'withStartupTimeout',
  'withWaitStrategy',
  'withHealthCheck',
  'withPullPolicy',
  'withPlatform',
  'withUser',
  'withPrivilegedMode',
  'withSecurityOpt',
  'withAddedCapabilities',
  'withDroppedCapabilities',
  'withIpcMode',
  'withWorkingDir',
  'withTmpFs',
  'withUlimits',
  'withResourcesQuota',
  'withSharedMemorySize',
  'withDefaultLogDriver',
  'withLogConsumer',
] as const;

const REFUSED_BEFORE_START = {
  withNetwork: NETWORK,
  withNetworkMode: NETWORK,
  withExtraHosts: NETWORK,
  withCommand: SETTINGS,
  withEntrypoint: SETTINGS,
  selectWaitStrategy: HELPERS,
  withBindMounts: FILES,
  withCopyFilesToContainer: FILES,
  withCopyDirectoriesToContainer: FILES,
  withCopyContentToContainer: FILES,
  withCopyArchivesToContainer: FILES,
  withCopyToContainerOptions: FILES,
  withSaslSslListener: SECURITY,
};

const REFUSED_WHEN_STARTED = {
  exec: HELPERS,
  logs: HELPERS,
  commit: HELPERS,
  getNetworkNames: NETWORK,
  getNetworkId: NETWORK,
  getIpAddress: NETWORK,
  copyFilesToContainer: FILES,
  copyDirectoriesToContainer: FILES,
  copyContentToContainer: FILES,
  copyArchiveToContainer: FILES,
  copyArchiveFromContainer: FILES,
};

/** Fields that a subclass of the original `KafkaContainer` may assign. */
const DOCKER_FIELDS = [
  'createOpts',
  'hostConfig',
  'networkMode',
  'filesToCopy',
  'directoriesToCopy',
  'contentsToCopy',
  'archivesToCopy',
];

/**
 * One broker that creates topics with one partition. It keeps its messages until `stop()` or the end of the process.
 */
export class KafkaContainer extends withProperties(IGNORED, REFUSED_BEFORE_START) {
  static {
    hideOwnFrames(this);
  }

  static readonly fromDockerfile = refused('fromDockerfile', SETTINGS);

  /** Only the variables that the test has set. */
  protected environment: Record<string, string> = {};
  protected exposedPorts: Port[] = [KAFKA_PORT];
  readonly #image: string;
  #hasZooKeeper: boolean;
  #hasRegistry = false;

  /** Confluent's images before 8 run with ZooKeeper, and so did the default image of older Testcontainers. */
  constructor(image = DEFAULT_IMAGE) {
    super();
    this.#image = image;
    this.#hasZooKeeper = /:[0-7]\.[^/]*$/.test(image);
  }

  /** Also runs a schema registry, in the place of a second container. */
  withSchemaRegistry(): this {
    this.#hasRegistry = true;
    return this;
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
    this.environment = { ...this.environment, ...environment };
    return this;
  }

  /** `{ container: 9093, host }` fixes the port of the broker. */
  withExposedPorts(...ports: Port[]): this {
    this.exposedPorts = [...this.exposedPorts, ...ports];
    return this;
  }

  protected hasExposedPort(port: Port): boolean {
    return this.exposedPorts.some((each) => numberOf(each) === numberOf(port));
  }

  // The hooks of a subclass, in the order in which they are called.
  protected async beforeContainerCreated(): Promise<void> {}
  protected async containerCreated(_id: string): Promise<void> {}
  protected async containerStarting(_inspection: Inspection, _isReused: boolean): Promise<void> {}
  protected async containerStarted(
    _started: StartedKafkaContainer,
    _inspection: Inspection,
    _isReused = false,
  ): Promise<void> {}

  async start(): Promise<StartedKafkaContainer> {
    await this.beforeContainerCreated();
    const field = DOCKER_FIELDS.find((name) => name in this);
    if (field !== undefined) throw invalid(`${field} needs a container, and Conclave has none. ${SETTINGS}`);
    const fixed = this.exposedPorts.findLast((port) => typeof port === 'object' && port.container === KAFKA_PORT);
    const options = optionsOfContainer(this.environment, typeof fixed === 'object' ? fixed.host : null);
    const identity = this.#hasZooKeeper ? [] : [`--prefer=cluster.id=${KRAFT_CLUSTER_ID}`];
    const words = [`--like=${this.#image}`, ...identity, ...(options.arguments ?? [])];
    // Strict brokers are like Kafka 4. With ZooKeeper, kafkajs can still subscribe to a topic that does not exist yet.
    const preferred = { brokers: 1, strict: !this.#hasZooKeeper };
    const acquired = await launchHere({ ...options, schemaRegistry: this.#hasRegistry, arguments: words }, preferred);
    const cluster = new TestCluster(new Client(() => Promise.resolve(acquired)), () => acquired);
    const started = new StartedKafkaContainer(cluster, () => acquired.release());
    const inspection = { name: started.getName(), hostname: started.getHostname(), labels: started.getLabels() };
    try {
      await this.containerCreated(started.getId());
      await this.containerStarting(inspection, false);
      await this.containerStarted(started, inspection, false);
    } catch (error) {
      await started.stop();
      throw error;
    }
    return started;
  }
}

export class StartedKafkaContainer extends withProperties([], REFUSED_WHEN_STARTED) implements AsyncDisposable {
  static {
    hideOwnFrames(this);
  }

  /** The helpers and the faults. */
  readonly cluster: TestCluster;
  readonly #release: () => Promise<void>;
  readonly #id: string;

  /** A subclass passes the result of `start()`, as with Testcontainers. */
  constructor(started: StartedKafkaContainer);
  constructor(cluster: TestCluster, release: () => Promise<void>);
  constructor(given: StartedKafkaContainer | TestCluster, release = (): Promise<void> => Promise.resolve()) {
    super();
    const isStarted = given instanceof StartedKafkaContainer;
    this.cluster = isStarted ? given.cluster : given;
    this.#release = isStarted ? () => given.stop().then(() => undefined) : release;
    this.#id = isStarted ? given.getId() : randomUUID().replaceAll('-', '');
  }

  protected get startedTestContainer(): StartedKafkaContainer {
    return this;
  }

  getSchemaRegistryUrl(): string {
    const url = this.cluster.schemaRegistryUrl;
    if (url === undefined) throw invalid('No schema registry is running. Call withSchemaRegistry() first.');
    return url;
  }

  getHost(): string {
    return this.#address().hostname;
  }

  getMappedPort(port: number | string, _protocol?: string): number {
    if (Number.parseInt(String(port), 10) === KAFKA_PORT) return this.getFirstMappedPort();
    throw invalid(`getMappedPort(${port}) needs a container, and Conclave has none. Clients use port ${KAFKA_PORT}.`);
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

  /** Restarts the broker. Its messages and its address are kept. */
  async restart(_options?: object): Promise<void> {
    const brokers = (await this.cluster.listBrokers()).map(({ id }) => this.cluster.broker(id));
    await Promise.all(brokers.map((broker) => broker.kill()));
    await Promise.all(brokers.map((broker) => broker.restart()));
    await this.cluster.waitForHealthy({ brokers: true });
  }

  async stop(_options?: object): Promise<{ getId(): string; copyArchiveFromContainer: Refused }> {
    await this.containerStopping().finally(this.#release);
    await this.containerStopped();
    return { getId: () => this.#id, copyArchiveFromContainer: refused('copyArchiveFromContainer', FILES) };
  }

  protected async containerStopping(): Promise<void> {}
  protected async containerStopped(): Promise<void> {}

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  #address(): URL {
    return new URL(`kafka://${this.cluster.bootstrapServers[0] ?? ''}`);
  }
}

/** Creates a base class with these methods. As instance fields, they would hide the methods of a subclass. */
function withProperties<Ignored extends string, Name extends string>(
  ignored: readonly Ignored[],
  advice: Readonly<Record<Name, string>>,
): new () => Record<Ignored, <Self>(this: Self, ...given: unknown[]) => Self> & Record<Name, Refused> {
  // oxlint-disable-next-line typescript/no-extraneous-class -- its prototype gets the methods
  class Properties {}
  function withoutEffect(this: unknown): unknown {
    return this;
  }
  for (const name of ignored) Object.assign(Properties.prototype, { [name]: withoutEffect });
  for (const [name, text] of Object.entries<string>(advice))
    Object.assign(Properties.prototype, { [name]: refused(name, text) });
  return Properties as never;
}

function numberOf(port: Port): number {
  return typeof port === 'object' ? port.container : Number.parseInt(String(port), 10);
}

function refused(name: string, advice: string): Refused {
  return function refuse(): never {
    return blameCallerOf(refuse)(invalid(`${name}() needs a container, and Conclave has none. ${advice}`));
  };
}
