/** Advice for users who type the commands and options of Kafka's own tools, kcat or rpk: what to write here instead. */
import type { Command, Option } from 'commander';

/**
 * Advice, keyed first by a pattern for the words after `conclave`, then by a space-separated list of other tools'
 * words. The first match for a word wins.
 */
const USAGE_HINTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '^$': {
    'kafka-topics kafka-configs': 'write conclave topic list, describe, create, alter or delete',
    'consume -C kafka-console-consumer': 'write conclave topic consume NAME',
    'produce -P kafka-console-producer': 'write conclave topic produce NAME',
    'kafka-consumer-groups': 'write conclave group list, describe, reset-offsets or delete',
    'cluster -L': 'write conclave status, health, broker list or partition list',
    '-Q kafka-get-offsets': 'write conclave topic offsets NAME',
    'acl acls security kafka-acls': "Kafka's own tools manage ACLs, and the console shows them",
    'start container kafka-server-start': 'write conclave up',
  },
  '^(|topic|group|partition)$': {
    '--list --describe --create --delete --alter --reset-offsets':
      'write the verb without dashes, as in: conclave topic describe NAME',
  },
  '^topic$': {
    'add-partitions alter-config': 'write conclave topic alter NAME, with --partitions TOTAL or --config KEY=VALUE',
    'trim-prefix': 'conclave topic empty NAME deletes all messages',
  },
  '^group$': {
    seek: 'write conclave group reset-offsets ID --to start',
  },
  '^(up|run|drill)': {
    '--override -X': 'write --set KEY=VALUE',
    'server.properties': 'write --config server.properties',
  },
  '^(run|drill)': {
    '--state-machine': 'write conclave up --state-machine FILE, or testCluster({ stateMachine }) in a test',
  },
  '^migrate': {
    '--bootstrap-server -b': 'write --bootstrap',
  },
  '^topic list': {
    '--topic -t': 'write conclave topic describe NAME',
  },
  '^(topic|partition list|$)': {
    '--topic -t --entity-name': 'write the name of the topic after the verb',
  },
  '^group': {
    '--group -g': 'write the id of the group after the verb',
    '--all-groups': 'conclave group list shows all groups',
  },
  '^topic create': {
    '-p': 'write --partitions',
    '-r --replicas': 'write --replication-factor',
    '--compact': 'write --config cleanup.policy=compact',
    '--replica-assignment': 'create the topic, and then use conclave partition reassign',
    '--if-not-exists': 'write: conclave topic describe NAME || conclave topic create NAME',
  },
  '^topic delete': {
    '--if-exists': 'write: ! conclave topic describe NAME || conclave topic delete NAME',
  },
  '^topic (create|alter)': {
    '-c --topic-config --add-config --set -s': 'write --config KEY=VALUE',
  },
  '^topic alter': {
    '--delete -d': 'write --delete-config KEY',
    '--dry': 'write --dry-run',
  },
  '^(topic|partition)': {
    '--under-replicated-partitions --under-min-isr-partitions --at-min-isr-partitions':
      'write conclave partition list --under-replicated',
    '--unavailable-partitions': 'write conclave partition list --offline',
  },
  '^topic (list|describe)': {
    '-d --detailed -a --all --print-all -c --print-configs -p --print-partitions --topics-with-overrides':
      'conclave topic describe NAME shows settings and partitions',
  },
  '^topic offsets': {
    '--time': 'leave it out for the start and the end, or use conclave topic consume --offset @TIME',
  },
  '^topic consume': {
    '--from-beginning': 'leave it out, since --offset start is the default; --follow waits for more',
    '--max-messages': 'write -n',
    '--timeout-ms': 'write --follow --timeout 5000ms',
    '--partitions': 'write --partition 0,2',
    '--property --formatter-property --formatter -O --meta-only':
      "write -K : for keys, or a format such as -f '%p %o %k %v\\n'",
    '--group -g -G': 'it reads without a group; conclave group reset-offsets moves the offsets of one',
    '--isolation-level --read-committed': 'leave it out, since it reads only committed messages',
    '--include --whitelist --regex': 'name one topic after the verb',
    '-s -r --use-schema-registry --key-deserializer --value-deserializer':
      'leave it out, since messages with a schema are decoded; -J shows bytes as base64',
    '--pretty-print': 'write -J, and pipe it into jq',
  },
  '^topic produce': {
    '--property --reader-property': 'write -K : for lines with a key, -H for headers, and -Z for tombstones',
    '-l': 'redirect stdin: conclave topic produce NAME < FILE',
    '--schema-id --schema-key-id --schema-type': 'write --subject, --key-subject or --message-type',
    '--acks --request-required-acks --sync': 'leave it out, since it always waits for all replicas in sync',
    '-z --compression --compression-codec': 'leave it out, or give the topic the setting compression.type',
  },
  '^group reset-offsets': {
    '--to-earliest': 'write --to start',
    '--to-latest': 'write --to end',
    '--to-offset': 'write --to OFFSET',
    '--to-datetime': 'write --to @2025-01-31T12:00:00Z',
    '--by-duration': 'write --to @-5m',
    '--to-current': 'conclave group describe ID shows the present offsets',
    '--execute': 'leave it out, since only --dry-run changes nothing',
    '--topics -t': 'write --topic',
  },
  '^group (list|describe)': {
    '--members --offsets --state --states -s --type --verbose':
      'conclave group describe ID shows state, members and offsets',
  },
  '^partition reassign': {
    '--reassignment-json-file': 'write --file',
    '--verify --list': 'write conclave partition list --reassigning',
  },
  '^partition elect': {
    '--election-type': 'leave it out for the preferred leaders, or write --unclean',
    '--topic --partition': 'name partitions like orders:0',
  },
  '^(topic|group|partition)': {
    '--execute --all-topics --all-topic-partitions --allow-new-topics --allow-auto-topic-creation --batch-size --entity-type --exclude-internal -C -P -q -u':
      'leave it out',
  },
  '^(?!up|run|drill|migrate|upgrade)': {
    '--bootstrap-server --bootstrap-controller --broker-list --brokers --zookeeper -b':
      "leave it out, or give the cluster's HTTP address with --url",
    '-X -F --command-config --command-property --consumer.config --consumer-property --producer.config --producer-property --user --password --sasl-mechanism --tls-enabled':
      'leave it out, since this command is not a Kafka client and needs only --url and --token',
    '--format -J': 'write -o json',
  },
};

/** Returns advice on every word of a refused command line that belongs to another tool. */
export function findUsageHints(program: Command, words: readonly string[]): string[] {
  let command = program;
  const path: string[] = [];
  for (const word of words) {
    const next = command.commands.find((each) => each.name() === word);
    if (next === undefined) break;
    path.push(word);
    command = next;
  }
  const optionOf = (name = ''): Option | undefined =>
    command.options.find(({ short, long }) => name === short || name === long);
  const own = words.slice(path.length, words.includes('--') ? words.indexOf('--') : undefined);
  const names = own
    .filter((_, index) => optionOf(own[index - 1])?.required !== true)
    .map((word) => word.replace(/^(-[^-]).+/s, '$1').replace(/=.*|\.sh$|^.*\//gs, ''));
  const hints = Object.entries(USAGE_HINTS).flatMap(([pattern, rows]) =>
    RegExp(pattern).test(path.join(' ')) ? Object.entries(rows) : [],
  );
  const advice = [...new Set(names)].flatMap((name) => {
    const hint = optionOf(name) ? undefined : hints.find(([list]) => list.split(' ').includes(name));
    return hint === undefined ? [] : `For ${name}, ${hint[1]}`;
  });
  // kcat and rpk write -o for the offset.
  const isOffset = path.join(' ') === 'topic consume' && /(^| )-o ?(?!table|wide|json)\S/.test(own.join(' '));
  return isOffset ? [...advice, 'For a position, write --offset instead of -o'] : advice;
}
