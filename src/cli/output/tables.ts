/**
 * Formats the command's output: tables, durations and sizes. Columns have no borders, so that other tools can split the
 * lines at spaces, as with kubectl. Nothing here reads from a cluster.
 */

import { printable } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import type { Colours } from './screen.ts';
import { changedSettingsOf } from '../../metadata/settings/kafka-settings.ts';
import { textWidth } from './text-width.ts';
import type { Cluster, EffectiveSetting, NodeStatus, TopicInfo } from '../../index.ts';

export interface RecordCounts {
  brokers: number;
  topics: number;
  partitions: number;
}

/** How to format text for people. */
export interface Style {
  colours: Colours;
  /** Shows all columns. */
  wide: boolean;
  headers: boolean;
}

/** A column for rows of this kind. Default: aligned to the left. */
export interface Column<Row> {
  heading: string;
  text: (row: Row) => string | number;
  align?: 'right';
  /** Shown only with `wide`. */
  wide?: true;
  /** Undefined: no colour. */
  colour?: (row: Row) => ColourName | undefined;
}

type ColourName = 'red' | 'yellow' | 'green' | 'dim';

export function nodeTable(nodes: readonly NodeStatus[], colours: Colours): string {
  const columns: Column<NodeStatus>[] = [
    { heading: 'NODE', text: ({ id }) => id },
    ROLE_COLUMN,
    { heading: 'TERM', text: ({ term }) => term, align: 'right' },
    { heading: 'COMMIT', text: ({ commitIndex }) => commitIndex, align: 'right' },
    { heading: 'APPLIED', text: ({ appliedIndex }) => appliedIndex, align: 'right' },
    { heading: 'LAST LOG', text: ({ lastLogIndex }) => lastLogIndex, align: 'right' },
  ];
  return listing(withRegion(columns, nodes), nodes, { colours, wide: true, headers: true });
}

/** Adds a last column if the nodes have regions. */
export function withRegion(columns: readonly Column<NodeStatus>[], nodes: readonly NodeStatus[]): Column<NodeStatus>[] {
  if (nodes.every(({ region }) => region === undefined)) return [...columns];
  return [...columns, { heading: 'REGION', text: ({ region }) => region ?? '-', align: 'right' }];
}

export const ROLE_COLUMN: Column<NodeStatus> = { heading: 'ROLE', text: roleText, colour: roleColour };

/** Settings that have their own column. */
const SHOWN = new Set(['retention.ms', 'retention.bytes', 'min.insync.replicas']);

/** Stored data has no `settings`. Then only the topic's own are known. */
export type ShownTopic = TopicInfo & { readonly settings?: readonly EffectiveSetting[] };

/** The settings that the topic or the brokers set. */
export function givenSettings({ settings, config }: ShownTopic): readonly EffectiveSetting[] {
  return (
    settings ??
    Object.entries(changedSettingsOf(config)).map(([key, value]) => ({ key, value, source: 'DYNAMIC_TOPIC_CONFIG' }))
  );
}

export function settingsText(settings: readonly EffectiveSetting[]): string {
  return orDash(settings.map(({ key, value }) => `${key}=${value}`).join(' '));
}

function amountOf(
  topic: ShownTopic,
  name: string,
  field: 'minInsyncReplicas' | 'retentionMs' | 'retentionBytes',
): number {
  const inherited = topic.settings?.find(({ key, source }) => key === name && source !== 'DYNAMIC_TOPIC_CONFIG');
  return inherited === undefined ? topic.config[field] : Number(inherited.value);
}

const TOPIC_COLUMNS: readonly Column<ShownTopic>[] = [
  { heading: 'TOPIC', text: ({ name }) => name },
  { heading: 'PARTITIONS', text: ({ numPartitions }) => numPartitions, align: 'right' },
  { heading: 'REPLICATION', text: ({ replicationFactor }) => replicationFactor, align: 'right' },
  {
    heading: 'MIN ISR',
    text: (topic) => amountOf(topic, 'min.insync.replicas', 'minInsyncReplicas'),
    align: 'right',
    wide: true,
  },
  {
    heading: 'RETENTION',
    text: (topic) => formatDuration(amountOf(topic, 'retention.ms', 'retentionMs')),
    align: 'right',
    wide: true,
  },
  {
    heading: 'MAX BYTES',
    text: (topic) => formatBytes(amountOf(topic, 'retention.bytes', 'retentionBytes')),
    align: 'right',
    wide: true,
  },
  {
    heading: 'OTHER SETTINGS',
    text: (topic) => settingsText(givenSettings(topic).filter(({ key }) => !SHOWN.has(key))),
    wide: true,
  },
];

/** A last column names the settings that come from the brokers, if there are any. */
export function topicColumns(topics: readonly ShownTopic[]): readonly Column<ShownTopic>[] {
  const text = ({ settings = [] }: ShownTopic): string =>
    orDash(settings.flatMap(({ key, source }) => (source === 'DYNAMIC_TOPIC_CONFIG' ? [] : key)).join());
  const isNeeded = topics.some((topic) => text(topic) !== '-');
  return isNeeded ? [...TOPIC_COLUMNS, { heading: 'FROM THE BROKERS', text, wide: true }] : TOPIC_COLUMNS;
}

export function topicTable(topics: readonly ShownTopic[], colours: Colours): string {
  return listing(topicColumns(topics), topics, { colours, wide: true, headers: true });
}

/** One line for the headings, and one for each row. */
export function listing<Row>(columns: readonly Column<Row>[], rows: readonly Row[], style: Style): string {
  const { colours, wide, headers } = style;
  const shown = columns.filter((column) => wide || column.wide !== true);
  const headings = shown.map(({ heading, align }): Heading => (align === undefined ? [heading] : [heading, align]));
  const cells = rows.map((row) => shown.map((column) => cell(column, row, colours)));
  return table(headings, cells, colours, headers);
}

/** The space between columns. */
const GAP = '   ';

/** A heading with its alignment. Default: to the left. */
type Heading = readonly [heading: string, align?: 'right'];

export function table(
  headings: readonly Heading[],
  rows: readonly string[][],
  colours: Colours,
  isHeaded = true,
): string {
  const heads = isHeaded ? [headings.map(([heading]) => colours.bold(heading))] : [];
  const lines = [...heads, ...rows].map((cells) => cells.map((text) => ({ text, width: textWidth(text) })));
  // Rows are not spread into a call, since the number of arguments is limited.
  const widths = headings.map((_, column) =>
    lines.reduce((most, cells) => Math.max(most, cells[column]?.width ?? 0), 0),
  );
  return lines
    .map((cells) => {
      const padded = cells.map(({ text, width }, column) => {
        const padding = ' '.repeat((widths[column] ?? width) - width);
        return headings[column]?.[1] === 'right' ? padding + text : text + padding;
      });
      return padded.join(GAP).trimEnd();
    })
    .join('\n');
}

function cell<Row>({ text, colour }: Column<Row>, row: Row, colours: Colours): string {
  const plain = printable(String(text(row)));
  const name = colour?.(row);
  return name === undefined ? plain : colours[name](plain);
}

/** One line for each name with its value. */
export function factLines(facts: readonly (readonly [name: string, value: string])[]): string {
  const width = Math.max(...facts.map(([name]) => name.length));
  return facts.map(([name, value]) => `${name.padEnd(width)}   ${printable(value)}`).join('\n');
}

function roleText({ role, stopReason, paused }: NodeStatus): string {
  if (role === 'stopped') return stopReason === undefined ? 'stopped' : `stopped (${stopReason})`;
  return paused ? `${role} (paused)` : role;
}

function roleColour({ role, paused }: NodeStatus): ColourName | undefined {
  if (role === 'stopped') return 'red';
  if (paused) return 'yellow';
  if (role === 'leader') return 'green';
  return role === 'follower' ? undefined : 'yellow';
}

const DURATION_UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'm'],
  [1_000, 's'],
] as const;

const BYTE_UNITS = [
  [1_099_511_627_776, 'TiB'],
  [1_073_741_824, 'GiB'],
  [1_048_576, 'MiB'],
  [1_024, 'KiB'],
] as const;

/** Uses the largest unit that gives an integer: 3d, 36h, 90s. -1 is Kafka's "no limit". */
export function formatDuration(durationMs: number): string {
  return inUnits(durationMs, DURATION_UNITS, 'ms');
}

/** Formats a time in Unix ms. Operations may contain times beyond the calendar, which are shown as numbers. */
export function formatTime(unixMs: number): string {
  const time = new Date(unixMs);
  return Number.isNaN(time.getTime()) ? `${unixMs}ms` : time.toISOString();
}

export function formatBytes(bytes: number): string {
  return inUnits(bytes, BYTE_UNITS, 'B');
}

function inUnits(amount: number, units: readonly (readonly [number, string])[], smallest: string): string {
  if (amount === -1) return 'unlimited';
  const [size, name] = units.find(([unitSize]) => amount >= unitSize && amount % unitSize === 0) ?? [1, smallest];
  return `${amount / size}${name}`;
}

export function countsText({ brokers, topics, partitions }: RecordCounts): string {
  return [counted(brokers, 'broker'), counted(topics, 'topic'), counted(partitions, 'partition')].join(', ');
}

/** Shows a dash for an empty string. */
export function orDash(text: string): string {
  return text === '' ? '-' : text;
}

/** The lines that a Kafka client needs in its configuration. */
export function clientSettings(cluster: Pick<Cluster, 'bootstrapServers' | 'schemaRegistryUrl'>): string {
  const { bootstrapServers, schemaRegistryUrl } = cluster;
  const registry = schemaRegistryUrl === undefined ? '' : `schema.registry.url=${schemaRegistryUrl}\n`;
  return `bootstrap.servers=${bootstrapServers.join()}\n${registry}`;
}
