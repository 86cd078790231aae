/** Starts the clusters that Kafka's tests ask for: Conclave, or Apache Kafka as the control. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isBrokerSetting, startCluster } from '../../src/index.ts';
import { startJvm, type Jvm, type JvmPlace } from './jvm.ts';

type Settings = Readonly<Record<string, string>>;

export interface ClusterPlan {
  readonly clusterId: string;
  /** The settings of the brokers 0, 1, 2 and so on. */
  readonly brokers: readonly Settings[];
  /** Options of `kafka-storage format` that lower the levels of features. Conclave has only the newest. */
  readonly format: readonly string[];
}

export interface TestCluster {
  setRunning(broker: number, isRunning: boolean): Promise<void>;
  stop(): Promise<void>;
}

export interface Host extends Disposable {
  start(plan: ClusterPlan): Promise<TestCluster>;
}

/** The host decides these, whatever a test says. */
const PLACEMENT = /^((node|broker)\.id|(metadata\.)?log\.dirs?|process\.roles|controller\.(quorum|listener)\..*)$/;
/** Kafka's defaults, where Conclave has others. */
const KAFKA_DEFAULTS: Settings = {
  'default.replication.factor': '1',
  'group.consumer.heartbeat.interval.ms': '5000',
  'group.share.heartbeat.interval.ms': '5000',
  'group.streams.heartbeat.interval.ms': '5000',
  'group.streams.initial.rebalance.delay.ms': '3000',
};
const CONTROLLER_ID = 3000;
const CONTROLLER_DROPS = /^(advertised\.|inter\.broker\.|listener\.name\.|broker\.rack)/;

// The network namespace is ours alone, and the system assigns only higher ports.
let lastPort = 10_000;

/** Gives each listener a port that it keeps through a restart. Returns the ports by the names of the listeners. */
export function withPorts(given: Settings): { settings: Settings; ports: Record<string, number> } {
  const listeners = (given['listeners'] ?? '').replaceAll(/:0\b/g, () => `:${++lastPort}`);
  const ports = [...listeners.matchAll(/(\w+):\/\/[^:]*:(\d+)/g)].map(
    ([, name = '', port]) => [name, Number(port)] as const,
  );
  const kept = Object.entries(given).filter(([name]) => !PLACEMENT.test(name) && name !== 'advertised.listeners');
  return { settings: { ...Object.fromEntries(kept), listeners }, ports: Object.fromEntries(ports) };
}

export function conclaveHost(): Host {
  return {
    async start({ clusterId, brokers }) {
      // Kafka ignores names that it does not know. Conclave does so in files, but not in its options.
      const known = brokers.map((own) => Object.entries(own).filter(([name]) => isBrokerSetting(name)));
      const config = known.map((own) => ({ ...KAFKA_DEFAULTS, ...Object.fromEntries(own), 'cluster.id': clusterId }));
      const cluster = await startCluster({
        nodes: 1,
        proposalTimeoutMs: 60_000,
        brokers: { count: config.length, config, firstId: 0, strict: true, onWarning() {} },
      });
      return {
        setRunning: (id, isRunning) => (isRunning ? cluster.broker(id + 1).restart() : cluster.broker(id + 1).stop()),
        stop: () => cluster.stop(),
      };
    },
    [Symbol.dispose]() {},
  };
}

/** Returns the settings of the brokers, and last those of their controller. */
function kafkaServers(brokers: readonly Settings[]): Settings[] {
  const address = `localhost:${++lastPort}`;
  const [first = {}] = brokers;
  const protocols = first['listener.security.protocol.map'] ?? 'PLAINTEXT:PLAINTEXT,SSL:SSL';
  const common = {
    'controller.quorum.voters': `${CONTROLLER_ID}@${address}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': [
      ...protocols.split(',').filter((each) => !each.trim().startsWith('CONTROLLER:')),
      'CONTROLLER:PLAINTEXT',
    ].join(),
    'log.cleaner.dedupe.buffer.size': '2097152',
    'server.max.startup.time.ms': '120000',
  };
  const controller = {
    ...Object.fromEntries(Object.entries(first).filter(([name]) => !CONTROLLER_DROPS.test(name))),
    listeners: `CONTROLLER://${address}`,
    // The brokers reach their controller without a login.
    'super.users': `${first['super.users'] ?? ''};User:ANONYMOUS`.replace(/^;/, ''),
  };
  return [
    ...brokers.map((own, id) => ({ ...own, ...common, 'process.roles': 'broker', 'node.id': `${id}` })),
    { ...controller, ...common, 'process.roles': 'controller', 'node.id': `${CONTROLLER_ID}` },
  ];
}

export function kafkaHost(place: JvmPlace): Host {
  let jvm: Jvm<{ failure: string }> | null = null;
  async function order(message: { files: string[]; isRunning: boolean; format?: string[] }): Promise<void> {
    if (jvm === null) await (jvm = startJvm(place, ['standin.KafkaHost'])).read();
    jvm.respond(message);
    const done = await jvm.read();
    if (done === null) jvm = null;
    if (done?.failure !== '') throw new Error(done?.failure ?? 'the JVM of Apache Kafka has ended');
  }
  return {
    async start({ clusterId, brokers, format }) {
      const folder = mkdtempSync(join(place.scratch, 'kafka-'));
      const files = kafkaServers(brokers).map((settings, index) => {
        const all = Object.entries({ ...settings, 'log.dirs': join(folder, `${index}`) });
        const file = join(folder, `${index}.properties`);
        writeFileSync(file, all.map(([name, value]) => `${name}=${value}\n`).join(''));
        return file;
      });
      const stop = async (): Promise<void> => {
        await order({ files: files.slice(0, -1), isRunning: false });
        await order({ files, isRunning: false });
        rmSync(folder, { recursive: true, force: true });
      };
      await order({ files, isRunning: true, format: [`--cluster-id=${clusterId}`, ...format] }).catch(
        async (error: unknown) => {
          await stop();
          throw error;
        },
      );
      return { setRunning: (id, isRunning) => order({ files: files.slice(id, id + 1), isRunning }), stop };
    },
    [Symbol.dispose]: () => jvm?.[Symbol.dispose](),
  };
}
