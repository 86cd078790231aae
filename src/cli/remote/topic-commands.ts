/** `conclave topic`: shows and changes the topics of a running cluster. */

import { Option, type Command } from 'commander';
import { ClusterError } from '../../base/errors/errors.ts';
import type { ConfigChange, NewTopic, PartitionInfo, Strategy, TopicInfo } from '../../index.ts';
import { topicConfigOf } from '../../metadata/settings/kafka-settings.ts';
import { asSentence, counted } from '../../base/text/words.ts';
import { done, rowsOf, sections, type VerbResult } from './verb-result.ts';
import { CommandError, usageError } from '../errors.ts';
import { messageVerbs } from './message-commands.ts';
import { countUpTo } from '../options.ts';
import { PARTITION_COLUMNS } from '../output/partition-table.ts';
import { segment, type Remote } from './remote.ts';
import {
  factLines,
  formatTime,
  givenSettings,
  listing,
  settingsText,
  topicColumns,
  type ShownTopic,
} from '../output/tables.ts';
import { readingVerb, noun, repeatable, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const MAX_PARTITIONS = 1_000_000;
const MAX_REPLICATION = 1_000;

const EXAMPLES = [
  'topic create orders --partitions 12 --replication-factor 3',
  'topic create audit --config cleanup.policy=compact --config retention.ms=-1',
  'topic describe orders',
  'topic alter orders --partitions 24 --config retention.ms=86400000',
  "topic list -o json | jq -r '.[].name'",
  'topic produce orders -K : < orders.txt   each line is KEY:VALUE',
  'topic consume orders -o json',
  'topic consume bills --follow -n 3 --timeout 10s',
];

interface Described {
  topic: ShownTopic;
  partitions: PartitionInfo[];
}

interface CreateOptions extends ParsedRemoteOptions {
  partitions?: number;
  replicationFactor?: number;
  config: ConfigChange[];
  strategy?: Strategy;
}

interface AlterOptions extends ParsedRemoteOptions {
  partitions?: number;
  config: ConfigChange[];
  deleteConfig: string[];
  dryRun?: true;
}

export function topicCommands(ask: AskRemote): Command {
  const topic = noun('topic', 'manage topics, their settings and messages', EXAMPLES);
  topic.addCommand(
    readingVerb('list', 'list the topics by name').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        const topics = (await remote.get('/topics')) as ShownTopic[];
        return rowsOf(topics, topicColumns(topics));
      });
    }),
  );
  topic.addCommand(
    readingVerb('describe <name>', 'show a topic with its settings and partitions').action(
      (name: string, options: ParsedRemoteOptions) => {
        const path = `/topics/${segment(name)}`;
        ask(options, async (remote) => description((await remote.get(path)) as Described));
      },
    ),
  );
  topic.addCommand(createVerb(ask));
  topic.addCommand(
    verb('delete <name>', 'delete a topic with its partitions').action((name: string, options: ParsedRemoteOptions) => {
      const path = `/topics/${segment(name)}`;
      ask(options, async (remote) => {
        await remote.send('DELETE', path);
        return done({ deleted: name }, `topic ${name} deleted`);
      });
    }),
  );
  topic.addCommand(cleaningVerb(ask, 'empty', 'emptied', 'delete all messages of a topic, and keep the topic'));
  topic.addCommand(cleaningVerb(ask, 'compact', 'compacted', 'compact a topic at once'));
  topic.addCommand(alterVerb(ask));
  for (const command of messageVerbs(ask)) topic.addCommand(command);
  return topic;
}

function createVerb(ask: AskRemote): Command {
  return verb('create <name>', 'create a topic')
    .addOption(
      new Option('--partitions <count>', 'partitions (default: num.partitions if set, or 1)').argParser(
        countUpTo(MAX_PARTITIONS),
      ),
    )
    .addOption(
      new Option(
        '--replication-factor <count>',
        'replicas of each partition (default: default.replication.factor if set, or 1)',
      ).argParser(countUpTo(MAX_REPLICATION)),
    )
    .addOption(configOption("KEY=VALUE, with Kafka's name of the setting"))
    .addOption(
      new Option('--strategy <name>', 'how replicas are placed (default: "striped")').choices([
        'striped',
        'resource',
        'roundRobin',
      ]),
    )
    .addOption(new Option('--unassigned', 'only the topic; partition create adds each partition').conflicts('strategy'))
    .action((name: string, options: CreateOptions & { unassigned?: true }) => {
      const { partitions, replicationFactor, strategy } = options;
      const config = configOf(options.config);
      const spec: Partial<NewTopic> = {
        ...(partitions === undefined ? {} : { partitions }),
        ...(replicationFactor === undefined ? {} : { replicationFactor }),
        ...config,
        ...(strategy === undefined ? {} : { strategy }),
        ...(options.unassigned === true && { assignment: 'none' }),
      };
      ask(options, async (remote) => {
        const created = (await remote.send('POST', '/topics', { name, ...spec })) as TopicInfo;
        return done(created, `topic ${name} created: ${shapeOf(created)}`);
      });
    });
}

function cleaningVerb(ask: AskRemote, action: string, outcome: string, description: string): Command {
  return verb(`${action} <name>`, description).action((name: string, options: ParsedRemoteOptions) => {
    const path = `/topics/${segment(name)}/${action}`;
    ask(options, async (remote) => {
      await remote.send('POST', path);
      return done({ [outcome]: name }, `topic ${name} ${outcome}`);
    });
  });
}

function alterVerb(ask: AskRemote): Command {
  return verb('alter <name>', 'add partitions to a topic, or change its settings')
    .addOption(new Option('--partitions <total>', 'the new total').argParser(countUpTo(MAX_PARTITIONS)))
    .addOption(configOption('KEY=VALUE; for a list also KEY+=VALUE and KEY-=VALUE'))
    .addOption(
      new Option('--delete-config <key>', 'reset a setting to its default (may be repeated)')
        .argParser(repeatable((key) => key))
        .default([], 'none'),
    )
    .option('--dry-run', 'only show the new settings')
    .action((name: string, options: AlterOptions) => {
      const { partitions: total, config, deleteConfig, dryRun: validateOnly } = options;
      const changes = [...config, ...deleteConfig.map((key): ConfigChange => ({ key, op: 'delete' }))];
      if (changes.length === 0 && total === undefined) {
        throw usageError('Nothing to alter. Specify --partitions, --config or --delete-config.');
      }
      if (validateOnly === true && total !== undefined)
        throw usageError('--dry-run works only for settings. Remove --partitions.');
      const path = `/topics/${segment(name)}`;
      ask(options, async (remote) => {
        if (changes.length === 0) return raise(remote, path, total ?? 0);
        const body = { changes, ...(validateOnly === undefined ? {} : { validateOnly }) };
        const topic = (await remote.send('PATCH', `${path}/configs`, body)) as ShownTopic;
        if (total !== undefined) return raise(remote, path, total, true);
        const settings = settingFacts(topic).map(([source, text], at) => (at === 0 ? text : `${source}: ${text}`));
        return done(topic, `topic ${name}${validateOnly === true ? ' would have' : ':'} ${settings.join('; ')}`);
      });
    });
}

/** `hasNewSettings`: the command has already changed the settings, which both outcomes mention. */
async function raise(remote: Remote, path: string, total: number, hasNewSettings = false): Promise<VerbResult> {
  try {
    const added = (await remote.send('POST', `${path}/partitions`, { total })) as PartitionInfo[];
    return done(
      added,
      `${counted(added.length, 'partition')} added, ${total} in all${hasNewSettings ? '; its settings are changed' : ''}`,
    );
  } catch (error) {
    if (!hasNewSettings || !(error instanceof CommandError)) throw error;
    throw new CommandError(`${asSentence(error.message)} The topic's settings were changed.`, error.exitCode);
  }
}

function configOption(description: string): Option {
  return new Option('--config <setting>', `${description} (may be repeated)`)
    .argParser(repeatable(parseSetting))
    .default([], 'none');
}

const OPERATIONS: Readonly<Record<string, ConfigChange['op']>> = { '': 'set', '+': 'append', '-': 'subtract' };

function parseSetting(text: string): ConfigChange {
  const [, key, sign = '', value] = /^([\w.]+)([+-]?)=(.*)$/s.exec(text) ?? [];
  if (key === undefined || value === undefined) throw usageError(`--config must be KEY=VALUE, but got "${text}".`);
  return { key, op: OPERATIONS[sign] ?? 'set', value };
}

/** Converts the changes to a topic config, and validates their names and values. */
function configOf(changes: readonly ConfigChange[]): Pick<NewTopic, 'config'> {
  if (changes.length === 0) return {};
  const other = changes.find(({ op }) => op !== 'set');
  if (other !== undefined)
    throw usageError(`--config ${other.key}: A new topic has no list to change yet. Use KEY=VALUE.`);
  try {
    return { config: topicConfigOf(changes.map(({ key, value = '' }) => [key, value] as const)) };
  } catch (error) {
    if (error instanceof ClusterError) throw usageError(`--config: ${error.message}`);
    throw error;
  }
}

function description({ topic, partitions }: Described): VerbResult {
  return {
    json: { topic, partitions },
    text: (style) =>
      sections(
        factLines([
          ['topic', topic.name],
          ['partitions', String(topic.numPartitions)],
          ['replication', String(topic.replicationFactor)],
          ['created', formatTime(topic.createdAt)],
          ...settingFacts(topic),
        ]),
        listing(PARTITION_COLUMNS, partitions, style),
      ),
  };
}

const SOURCES = [
  ['DYNAMIC_TOPIC_CONFIG', 'settings'],
  ['DYNAMIC_DEFAULT_BROKER_CONFIG', 'cluster default'],
  ['STATIC_BROKER_CONFIG', 'from the brokers'],
] as const;

/** The settings that do not have Kafka's defaults, by their source. Those of the topic always have a line. */
function settingFacts(topic: ShownTopic): (readonly [name: string, text: string])[] {
  return SOURCES.flatMap(([source, name]) => {
    const settings = givenSettings(topic).filter((setting) => setting.source === source);
    return settings.length > 0 || source === 'DYNAMIC_TOPIC_CONFIG' ? [[name, settingsText(settings)] as const] : [];
  });
}

function shapeOf({ numPartitions, replicationFactor }: TopicInfo): string {
  return `${counted(numPartitions, 'partition')}, replication ${replicationFactor}`;
}
