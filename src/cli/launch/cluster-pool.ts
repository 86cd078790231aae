/**
 * The clusters that `run` and `drill` give to their command. A launcher borrows one for itself, so that parallel
 * workers never empty each other's. A drill has only one, which a process may borrow again between its tests.
 */

import { EventEmitter, once } from 'node:events';
import { resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { TestMarks } from '../../drill/runs/test-marks.ts';
import { invalid, messageOf } from '../../base/errors/errors.ts';
import type { Baseline, Cluster, TestOptions, TopicInfo } from '../../index.ts';
import { isObject } from '../../base/input/objects.ts';
import { baselinesOf, topicsIn } from '../../service/isolation/baselines.ts';
import type { AroundReset, Lending } from '../../service/parts.ts';
import { useTestOptions } from '../../service/isolation/test-options.ts';
import type { Terminal } from '../output/terminal.ts';
import { RUN_DEFAULTS, type TestCommand } from '../run/run-command.ts';
import { fillVariables } from '../run/address-templates.ts';
import { holdsSecret } from '../run/secrets.ts';
import { namedTopic, TOPIC_FORM, type NamedTopic } from '../up/broker-config-options.ts';
import type { ClusterRequest } from '../up/up-command.ts';
import { wantedTopic } from '../up/up-filling.ts';
import { startServed, type ServedCluster } from '../up/up.ts';
import { GIVEN_VARIABLE, type ClusterRequirements } from './launch-command.ts';
import { asSentence } from '../../base/text/words.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

/** What a launcher learns about its cluster. */
export interface Launched {
  /** That of the command. */
  version: string;
  url: string;
  token: string | null;
  bootstrapServers: string;
  schemaRegistryUrl: string | null;
  caCertificate: string | null;
  /** The partition count for topics that specify none. */
  partitions: number;
  /** Whether the cluster belongs to `run` or `drill`. */
  isGiven: boolean;
  /** The environment variables that `conclave run` would set for this cluster. */
  variables: NodeJS.ProcessEnv;
}

export interface GivenCluster extends ServedCluster {
  /** The environment variables for the user's command. */
  variables: NodeJS.ProcessEnv;
  tests: TestMarks;
  /** Returns this cluster, and the clusters that were started for parallel workers. */
  all: () => Cluster[];
  /** Replaces the function that performs the resets which the command asks for. */
  wrapResets: (around: AroundReset) => void;
}

type Naming = Pick<TestCommand, 'cluster' | 'variables'> & {
  /** Called with each cluster before the user's command gets it. */
  readonly onStart?: (cluster: Cluster, tests: TestMarks) => Promise<void>;
  /** Replaces the passwords in the name of a test. */
  readonly hide?: (text: string) => string;
};

interface Loan {
  /** The borrowing process or thread. */
  readonly borrower: string;
  /** How many tests had begun on the cluster before this loan. */
  testsBefore: number;
  /** This loan's baseline, saved while a later loan has the cluster. */
  baseline: Baseline | null;
  readonly testOptions: TestOptions;
}

interface PooledCluster {
  readonly served: ServedCluster;
  /** The state before the command began, or why a launcher cannot use the cluster. */
  readonly before: Baseline | string;
  readonly tests: TestMarks;
  /** A stack of loans, all to one borrower. The last one has the cluster. */
  readonly loans: Loan[];
  /** Resolves once the cluster is as the last loan needs it. */
  returning: Promise<unknown>;
}

/** How long to wait for a free cluster: the launcher of a worker that has just ended may still be returning one. */
const RETURN_MS = 2_000;
/** Settings that are ignored for a borrowed cluster, as they are for a launcher's own cluster. */
const FOLDERS = ['log.dir', 'log.dirs'];
const ONE_AT_A_TIME =
  'Run one test process at a time (pytest without -n, go test -p 1 without t.Parallel, Maven with forkCount=1, node --test-concurrency=1, jest -i, vitest --no-file-parallelism)';

export function launchedOf(served: ServedCluster, naming: Naming, isGiven: boolean): Launched {
  const { bootstrapServers, schemaRegistryUrl = null, caCertificate = null, topicDefaults } = served.cluster;
  const { partitions = 1 } = topicDefaults;
  return {
    version: packageVersion(),
    url: served.url,
    token: naming.cluster.token,
    bootstrapServers: bootstrapServers.join(),
    schemaRegistryUrl,
    caCertificate,
    partitions,
    isGiven,
    variables: variablesFor(served, naming),
  };
}

/** Sets up tracing. Its code is loaded lazily, since most tests keep no trace. */
export function tracing(options: ClusterRequest, { environment }: Terminal): Lending {
  return {
    traceTest: async (cluster) => (await import('../run/run-trace.ts')).traceTest(cluster, options, environment),
  };
}

function variablesFor({ cluster, url }: ServedCluster, { variables, cluster: { token } }: Naming): NodeJS.ProcessEnv {
  return {
    CONCLAVE_URL: url,
    ...(cluster.schemaRegistryUrl === undefined ? {} : { SCHEMA_REGISTRY_URL: cluster.schemaRegistryUrl }),
    ...fillVariables(['KAFKA_BOOTSTRAP_SERVERS', ...variables], cluster),
    ...(token === null ? {} : { CONCLAVE_TOKEN: token }),
  };
}

/** `whyAlone` is the reason why parallel workers cannot get their own clusters, or null if they can. */
export async function startGiven(naming: Naming, terminal: Terminal, whyAlone: string | null): Promise<GivenCluster> {
  const pool = new ClusterPool(naming, terminal, whyAlone);
  const { served, tests } = await pool.start(terminal, []);
  return {
    ...served,
    tests,
    variables: { ...variablesFor(served, naming), [GIVEN_VARIABLE]: served.url },
    all: () => pool.clusters.map((pooled) => pooled.served.cluster),
    wrapResets: (around) => (pool.aroundReset = around),
    stop: () => pool.stop(),
  };
}

class ClusterPool {
  readonly clusters: PooledCluster[] = [];
  aroundReset: AroundReset = (reset) => reset();
  readonly #naming: Naming;
  readonly #terminal: Terminal;
  readonly #whyAlone: string | null;
  readonly #returns = new EventEmitter().setMaxListeners(0);
  readonly #loans = new Set<Promise<unknown>>();

  constructor(naming: Naming, terminal: Terminal, whyAlone: string | null) {
    this.#naming = naming;
    this.#terminal = terminal;
    this.#whyAlone = whyAlone;
  }

  async start(terminal: Terminal, loans: Loan[]): Promise<PooledCluster> {
    const options = this.#naming.cluster;
    const tests = new TestMarks(this.#naming.hide);
    const served = await startServed(options, terminal, RUN_DEFAULTS, {
      ...tracing(options, terminal),
      aroundReset: (reset) => this.aroundReset(reset),
      markTest: async (name, hasEnded) => {
        await this.clusters.find((each) => each.tests === tests)?.returning;
        if (hasEnded) tests.end(name);
        else await tests.begin(name);
      },
      lend: (wanted: ClusterRequirements, returned, borrower) => {
        const { testOptions = {} } = wanted;
        const loan = this.#lend(wanted, returned, { borrower, testsBefore: Infinity, baseline: null, testOptions });
        this.#loans.add(loan);
        return loan.finally(() => this.#loans.delete(loan));
      },
    });
    const before =
      options.data === null
        ? await stateOf(served.cluster).catch(messageOf)
        : 'A launcher empties its cluster for each test, so it cannot use a cluster with --data.';
    const pooled = { served, before, tests, loans, returning: Promise.resolve() };
    this.clusters.push(pooled);
    await this.#naming.onStart?.(served.cluster, tests);
    return pooled;
  }

  async stop(): Promise<void> {
    do {
      await Promise.all(this.clusters.splice(0).map(({ served }) => served.stop()));
      await Promise.allSettled(this.#loans);
    } while (this.clusters.length > 0);
  }

  async #lend(wanted: ClusterRequirements, returned: AbortSignal, loan: Loan): Promise<Launched> {
    const topics = topicsOf(wanted);
    const pooled = await this.#take(loan);
    const { cluster } = pooled.served;
    const giveBack = async (): Promise<void> => {
      // Errors are ignored, since the cluster may have stopped.
      pooled.returning = pooled.returning.then(() => this.#endLoan(pooled, loan)).catch(() => undefined);
      await pooled.returning;
      this.#returns.emit('return');
    };
    try {
      if (typeof pooled.before === 'string') throw invalid(pooled.before);
      useTestOptions(cluster, loan.testOptions);
      await this.#prepare(cluster, pooled.before, wanted, topics);
      returned.throwIfAborted();
    } catch (error) {
      await giveBack();
      throw error;
    }
    loan.testsBefore = pooled.tests.count;
    returned.addEventListener('abort', () => void giveBack());
    return launchedOf(pooled.served, this.#naming, true);
  }

  async #prepare(
    cluster: Cluster,
    first: Baseline,
    wanted: ClusterRequirements,
    topics: readonly NamedTopic[],
  ): Promise<void> {
    const baselines = baselinesOf(cluster);
    const lacksRegistry = wanted.schemaRegistry === true && cluster.schemaRegistryUrl === undefined;
    const { partitions, validateNewSchemas = true } = wanted;
    const meetOptions = async (): Promise<void> => {
      await checkOptions(cluster, wanted, this.#naming.cluster);
      if (lacksRegistry) await cluster.startSchemaRegistry({ validateNewSchemas });
      if (partitions !== undefined) await setPartitions(cluster, partitions);
      await provide(cluster, topics);
    };
    await baselines.replace(first);
    const present = topicsIn(first);
    if (!lacksRegistry && partitions === undefined && topics.every(({ name }) => present.has(name))) {
      // There is nothing to add, so a service that has just started can go on.
      await this.aroundReset(() => cluster.reset());
      return meetOptions();
    }
    await this.aroundReset(async () => {
      await cluster.reset();
      await meetOptions();
      await baselines.take();
    }, true);
  }

  /** Ends a loan. If the same borrower still holds an earlier loan, restores that loan's baseline and test options. */
  async #endLoan({ served: { cluster }, loans }: PooledCluster, loan: Loan): Promise<void> {
    try {
      if (loans.at(-1) !== loan) return;
      const earlier = loans.at(-2);
      useTestOptions(cluster, earlier?.testOptions ?? {});
      await baselinesOf(cluster).replace(earlier?.baseline ?? null);
      if (earlier !== undefined) await this.aroundReset(() => cluster.reset());
    } finally {
      loans.splice(loans.indexOf(loan), 1);
    }
  }

  async #take(loan: Loan): Promise<PooledCluster> {
    const isFree = ({ loans }: PooledCluster): boolean => loans.length === 0;
    const take = (isFit: (pooled: PooledCluster) => boolean): PooledCluster | undefined => {
      const pooled = this.clusters.find(isFit);
      const earlier = pooled?.loans.at(-1);
      if (pooled !== undefined && earlier !== undefined) earlier.baseline = baselinesOf(pooled.served.cluster).baseline;
      pooled?.loans.push(loan);
      return pooled;
    };
    try {
      return take(isFree) ?? (await this.#another(loan));
    } catch (error) {
      const begun = this.clusters.map(({ tests }) => tests.count).join();
      if (!this.clusters.some(isFree))
        await once(this.#returns, 'return', { signal: AbortSignal.timeout(RETURN_MS) }).catch(() => undefined);
      await Promise.all(this.clusters.map(({ returning }) => returning));
      // If another test began during the wait, the process runs tests in parallel, and its cluster must not be taken.
      const isQuiet = begun === this.clusters.map(({ tests }) => tests.count).join();
      const pooled = take(isFree) ?? take((each) => isQuiet && isLeftBy(each, loan.borrower));
      if (pooled !== undefined) return pooled;
      throw invalid(
        `Another test is using the cluster, and ${asSentence(messageOf(error))} ${ONE_AT_A_TIME}, with one cluster for each test.`,
      );
    }
  }

  /**
   * Starts an additional cluster, silently: the user's command has the terminal now, and the first start has shown the
   * warnings.
   */
  async #another(loan: Loan): Promise<PooledCluster> {
    if (this.#whyAlone !== null) throw new Error(this.#whyAlone);
    return this.start({ ...this.#terminal, stderr: { write: () => true } }, [loan]).catch((error: unknown) => {
      throw new Error(`a second cluster did not start: ${messageOf(error)}`);
    });
  }
}

/** Whether the borrower still holds the cluster although the tests that used it have ended. */
function isLeftBy({ loans, tests }: PooledCluster, borrower: string): boolean {
  const last = loans.at(-1);
  return last?.borrower === borrower && tests.count > last.testsBefore && tests.running.length === 0;
}

/**
 * Captures the cluster's state as a baseline without activating it, so that resets still delete all topics until a
 * launcher borrows the cluster.
 */
async function stateOf(cluster: Cluster): Promise<Baseline> {
  const baseline = await cluster.setBaseline();
  await cluster.setBaseline(null);
  return baseline;
}

function topicsOf({ topics = [] }: ClusterRequirements): NamedTopic[] {
  return [topics].flat().map((text) => {
    const topic = typeof text === 'string' ? namedTopic(text) : null;
    if (topic === null) throw invalid(`Each topic must be ${TOPIC_FORM}.`);
    return topic;
  });
}

async function checkOptions(cluster: Cluster, wanted: ClusterRequirements, started: ClusterRequest): Promise<void> {
  const { brokers = cluster.brokerIds.length, strict = started.strict, settings = {} } = wanted;
  if (!isObject(settings)) throw invalid('settings must be an object.');
  const [first = 0] = cluster.brokerIds;
  const shown = Object.keys(settings).length === 0 ? [] : await cluster.broker(first).settings();
  const holds = ([name, value]: readonly [string, unknown]): boolean =>
    FOLDERS.includes(name) ||
    shown.some((setting) => setting.key === name && (setting.isIgnored || setting.value === value)) ||
    (started.kafka.set ?? []).some((pair) => pair[0] === name && pair[1] === value);
  // Formats a setting as a flag, hiding values that may be passwords.
  const flagOf = ([name, value]: readonly [string, unknown]): string =>
    `--set ${name}=${holdsSecret(name) ? '…' : String(value)}`;
  const lacking = [
    ...(brokers === cluster.brokerIds.length ? [] : [`with --brokers ${brokers}`]),
    ...(strict === started.strict ? [] : [`${strict ? 'without' : 'with'} --no-strict`]),
    ...lackingInRegistry(started, wanted),
    ...Object.entries(settings).flatMap((setting) => (holds(setting) ? [] : [`with ${flagOf(setting)}`])),
  ];
  if (lacking.length > 0) throw unmet(lacking.join(', '));
}

function lackingInRegistry(
  { schemas, schemaRegistry, validateNewSchemas }: ClusterRequest,
  wanted: ClusterRequirements,
): string[] {
  const hasSchemas = wanted.schemas === undefined || (schemas !== undefined && resolve(schemas) === wanted.schemas);
  const validatesTooMuch =
    wanted.validateNewSchemas === false && schemaRegistry !== false && validateNewSchemas !== false;
  return [
    ...(hasSchemas ? [] : [`with --schemas ${String(wanted.schemas)}`]),
    ...(validatesTooMuch ? ['with --no-validate-new-schemas'] : []),
  ];
}

/** Sets the default partition count, which lasts as long as the loan's baseline. */
async function setPartitions(cluster: Cluster, count: number): Promise<void> {
  const setting = 'num.partitions';
  const changes = [{ setting, value: String(count) }];
  const store = cluster.store();
  try {
    await store.propose({ type: 'alter_settings', data: { kind: 'broker', name: '', changes } });
  } finally {
    await store.close();
  }
  const knows = async (id: number): Promise<boolean> =>
    (await cluster.broker(id).settings()).some(({ key, value }) => key === setting && Number(value) === count);
  for (const id of cluster.brokerIds) while (!(await knows(id))) await setImmediate();
}

/** Creates the topics that are missing. */
async function provide(cluster: Cluster, topics: readonly NamedTopic[]): Promise<void> {
  const { partitions: count, replicationFactor: replicas } = cluster.topicDefaults;
  const settings = { 'num.partitions': count, 'default.replication.factor': replicas };
  const store = cluster.store();
  try {
    for (const topic of topics) {
      const {
        name,
        partitions,
        replicationFactor = 1,
        config,
      } = wantedTopic(topic, settings, cluster.brokerIds.length);
      const found = await store.getTopic(name);
      if (found === undefined) await store.createTopic(name, { partitions, replicationFactor, config });
      else if (!fits(found, topic)) throw unmet(`without its own topic "${name}", which differs`);
    }
  } finally {
    await store.close();
  }
}

function fits({ numPartitions, replicationFactor, config }: TopicInfo, topic: NamedTopic): boolean {
  const policy = config.extra['cleanup.policy'] ?? 'delete';
  const { partitions = numPartitions, replicas = replicationFactor, cleanupPolicy = policy } = topic;
  return partitions === numPartitions && replicas === replicationFactor && cleanupPolicy === policy;
}

function unmet(advice: string): Error {
  return invalid(`The cluster of conclave run or drill does not match the test's options. Start it ${advice}.`);
}
