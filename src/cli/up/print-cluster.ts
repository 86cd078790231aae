/** Prints the addresses, nodes and topics of a cluster that `up` has started. */
import type { BrokerListener } from '../../index.ts';
import { printableJson } from '../../base/text/printable.ts';
import { withSettings } from '../../service/results/served-topics.ts';
import type { OutputFormat } from '../options.ts';
import { coloursFor } from '../output/screen.ts';
import { settledStatus } from './start-nodes.ts';
import { clientSettings, nodeTable, listing, topicTable, type Column } from '../output/tables.ts';
import type { FilledCluster, KafkaRun } from './fill-cluster.ts';

const LISTENER_COLUMNS: readonly Column<BrokerListener & { broker: number }>[] = [
  { heading: 'BROKER', text: ({ broker }) => broker, align: 'right' },
  { heading: 'LISTENER', text: ({ name }) => name },
  { heading: 'PROTOCOL', text: ({ protocol }) => protocol },
  { heading: 'LISTENS ON', text: ({ boundAddress }) => boundAddress.replace(/^:(?=\d)/, '*:') },
  { heading: 'ADVERTISES', text: ({ address }) => address },
];

/** `url`: the address of the service. Null if there is none. */
export async function printState(
  run: KafkaRun,
  { cluster, store }: FilledCluster,
  url: string | null,
  output: OutputFormat,
): Promise<void> {
  const { stdout, stderr, environment } = run.terminal;
  const { bootstrapServers, schemaRegistryUrl } = cluster;
  run.progress.begin('Reading the state');
  const status = await settledStatus(cluster, run.wait);
  const topics = (await store.listTopics(run.wait)).map((topic) => withSettings(topic, cluster.topicDefaults));
  const brokers = await store.listBrokers(run.wait);
  run.progress.stop();
  const ids = run.config.namesPorts ? cluster.brokerIds : [];
  const listeners = ids.flatMap((broker) => cluster.broker(broker).listeners.map((each) => ({ broker, ...each })));
  if (output === 'json') {
    stdout.write(
      `${printableJson({ bootstrapServers, schemaRegistryUrl, ...(ids.length > 0 && { listeners }), url, status, brokers, topics })}\n`,
    );
    return;
  }
  if (stderr.isTTY) stderr.write('\n');
  const colours = coloursFor(stdout, environment);
  if (bootstrapServers.length > 0) stdout.write(`${clientSettings(cluster)}\n`);
  if (listeners.length > 0)
    stdout.write(`${listing(LISTENER_COLUMNS, listeners, { colours, wide: false, headers: true })}\n\n`);
  const { runsOnlyNodes = false } = run.options;
  if (runsOnlyNodes) stdout.write('Only Raft nodes run, so Kafka clients cannot connect.\n\n');
  stdout.write(`${nodeTable(status.nodes, colours)}\n`);
  if (!runsOnlyNodes || topics.length > 0) stdout.write(`\n${topicTable(topics, colours)}\n`);
}
