/**
 * The tables on compatibility that come from the source. To add one, name it in `TABLES`, and put the comments
 * `<!-- generated: NAME -->` and `<!-- end -->` on its page.
 */
import { format } from 'oxfmt';
import { APIS } from '../../src/kafka/broker/apis/handlers.ts';
import { MAX_LONG, MIN_LONG, type ValueRule } from '../../src/metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../src/metadata/settings/topic-settings.ts';
import { loadDepartures, loadOlderDepartures, type Departure } from '../comparison/departure.ts';
import { SETTING_EFFECTS } from './setting-effects.ts';

type Row = readonly string[];
type Table = readonly [headings: Row, ...rows: Row[]];

const TABLES: Readonly<Record<string, Readonly<Record<string, () => Table | Promise<Table>>>>> = {
  'src/docs/reference/compatibility.md': { apis, 'topic-settings': topicSettings },
  'test/comparison/departures/README.md': {
    departures: async () => departures(await loadDepartures()),
    'older-departures': async () => departures(await loadOlderDepartures()),
  },
};

export const PAGES_WITH_TABLES: readonly string[] = Object.keys(TABLES);

/** Returns the page with current tables, formatted as `npm run fix` would. Throws if a marker is missing. */
export async function withCurrentTables(path: string, page: string): Promise<string> {
  let current = page;
  for (const [name, table] of Object.entries(TABLES[path] ?? {})) {
    const between = new RegExp(`(?<=<!-- generated: ${name} -->)(?:(?!<!--).)*(?=<!-- end -->)`, 's');
    if (!between.test(current)) throw new Error(`the page lacks a marker of the table ${name}`);
    const markdown = markdownOf(await table());
    current = current.replace(between, () => `\n\n${markdown}\n\n`);
  }
  return (await format(path, current, { printWidth: 120, singleQuote: true })).code;
}

function markdownOf([headings, ...rows]: Table): string {
  return [headings, headings.map(() => '-'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function apis(): Table {
  const rows = [...APIS.values()]
    .sort((one, other) => one.key - other.key)
    .map(({ key, name, oldest, newest }) => [`${key}`, name, oldest === newest ? `${oldest}` : `${oldest}–${newest}`]);
  return [['key', 'API', 'versions'], ...rows];
}

function topicSettings(): Table {
  const rows = [...TOPIC_SETTINGS]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, setting]) => [
      `\`${name}\`${setting.isFormer ? ' (3.9)' : ''}`,
      SETTING_EFFECTS.get(name) ?? '',
      shownDefault(setting.default),
      allowedValues(setting.rule),
    ]);
  return [['setting', 'effect', 'default', 'values'], ...rows];
}

function departures(listed: readonly Departure[]): Table {
  const rows = listed.map(({ request, kafka, here, reason }) => [request, kafka, here, reason]);
  return [['request', 'Apache Kafka', 'here', 'reason'], ...rows];
}

function shownDefault(value: string): string {
  if (value === String(MAX_LONG)) return 'no limit';
  return value === '' ? 'empty' : `\`${value}\``;
}

function allowedValues(rule: ValueRule): string {
  switch (rule.type) {
    case 'boolean':
      return 'true, false';
    case 'enum':
      return rule.choices.join(', ');
    case 'list':
      return `list of ${rule.choices.join(', ')}`;
    case 'replicas':
      return 'list of `partition:broker`, or `*`';
    case 'version':
      return 'a Kafka version';
    case 'int':
    case 'long':
    case 'double':
      return range(rule.from, rule.to) + ('also' in rule ? ` or ${rule.also}` : '');
  }
}

function range(from: number | bigint, to: number | bigint): string {
  if (from === MIN_LONG) return 'any';
  return to === MAX_LONG ? `from ${from}` : `${from} to ${to}`;
}
