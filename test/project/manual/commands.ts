/** Describes the commands and their flags in Markdown, from the program's own help. */
import { allVerbs, helpOf, type Verb } from '../../support/cli/command-tree.ts';
import { escaped, table } from './options.ts';

type FlagRow = readonly [flag: string, meaning: string];

const STARTS = ['up', 'run', 'drill', 'launch'];
/** The page explains them once, for all commands that query a cluster. */
const REMOTE_FLAGS = ['--url', '--token', '--timeout', '--output', '--no-headers'];
/** The page explains it once too, and each command only says that it has it. */
const WATCH = '--watch';
/** The help of each start gives them another meaning. */
const OWN_FLAGS = ['--timeout'];
/** What the help adds to a flag's meaning, in parentheses. */
const NOTES = / \(((?:default|choices|env):[^)]*)\)/g;

/** The page explains the form of a duration once. */
const DURATION_FORMS = ': seconds, or 500ms, 30s, 2m';
/** The commands that need neither brokers nor Kafka's metadata. */
const OF_EVERY_CLUSTER =
  /^(up|down|bench|simulate|status|health|watch|actors|call|node|link|chaos|disturb-calls|snapshot|verify|log|recover|repair|migrate|upgrade|completion)\b/;
/** The flags of a start that do not concern brokers. */
const NODE_FLAGS = ['--nodes', '--listen', '--token', '--log-level'];

export function describeCommands(): string {
  return describeSelected((name) => OF_EVERY_CLUSTER.test(name));
}

export function describeKafkaCommands(): string {
  return describeSelected((name) => !OF_EVERY_CLUSTER.test(name));
}

export function describeClusterFlags(): string {
  return flagTable(
    helpOf(['run']),
    clusterFlags().filter((flag) => NODE_FLAGS.includes(flag)),
  );
}

export function describeBrokerFlags(): string {
  return flagTable(
    helpOf(['run']),
    clusterFlags().filter((flag) => !NODE_FLAGS.includes(flag)),
  );
}

/** Describes all commands, since a selected one may refer to the flags of any other. */
function describeSelected(isSelected: (name: string) => boolean): string {
  const shared = clusterFlags();
  const firstUses = new Map<string, string>();
  return allVerbs()
    .map((verb) => ({ name: verb.name, text: describeCommand(verb, sharedFlagsOf(verb, shared), firstUses) }))
    .filter(({ name }) => isSelected(name))
    .map(({ text }) => text)
    .join('\n\n');
}

/** The flags that every way to start a cluster takes. */
function clusterFlags(): string[] {
  const [first = [], ...others] = allVerbs().flatMap(({ name, flags }) => (STARTS.includes(name) ? [flags] : []));
  return first.filter((flag) => ![...OWN_FLAGS, '--help'].includes(flag) && others.every((own) => own.includes(flag)));
}

function sharedFlagsOf({ name, flags }: Verb, ofClusters: readonly string[]): readonly string[] {
  if (STARTS.includes(name)) return ofClusters;
  return REMOTE_FLAGS.every((flag) => flags.includes(flag)) ? [...REMOTE_FLAGS, WATCH] : [];
}

/** `firstUses`: for each row so far, the command that has it. A later command with the same row refers to that one. */
function describeCommand({ name, flags }: Verb, shared: readonly string[], firstUses: Map<string, string>): string {
  const help = helpOf(name.split(' '));
  const [usage = '', meaning = ''] = help.split('\n\n');
  if (usage === '') return `**\`${name}\`**: ${meaningInOverview(name)}.`;
  const words = usage.replace('Usage: conclave ', '').replace(' [options]', '');
  const byFirstUse = new Map<string, string[]>();
  for (const flag of flags.filter((each) => each !== '--help' && !shared.includes(each))) {
    const row = rowOf(help, flag).join().replace('with --engine etcd', 'etcd');
    const first = firstUses.getOrInsert(row, name);
    byFirstUse.getOrInsert(first, []).push(flag);
  }
  const own = byFirstUse.get(name) ?? [];
  byFirstUse.delete(name);
  const repeated = Array.from(byFirstUse, ([first, same]) => `\`${same.join('`, `')}\` as \`${first}\` does`);
  const taken = [...(flags.includes(WATCH) ? [`\`${WATCH}\``] : []), ...repeated].join('; ');
  const line = `**\`${words}\`**: ${escaped(meaning)}.${taken === '' ? '' : ` Takes ${taken}.`}`;
  if (own.length > 1) return `${line}\n\n${flagTable(help, own)}`;
  return [line, ...own.map((flag) => `${rowOf(help, flag).join(': ')}.`)].join(' ');
}

function flagTable(help: string, flags: readonly string[]): string {
  return table(
    ['flag', 'meaning'],
    flags.map((flag) => rowOf(help, flag)),
  );
}

function rowOf(help: string, flag: string): FlagRow {
  const line = new RegExp(`^ {2}((?:-\\w, )?${flag})(?: [<[](\\S+)[>\\]])? {2,}(.+)$`, 'm').exec(help);
  if (line === null) throw new Error(`The help does not explain ${flag}.`);
  const [, names = '', value, text = ''] = line;
  const notes = Array.from(text.matchAll(NOTES), ([, note = '']) => note.replaceAll('"', '')).join(', ');
  const noteOn = (label: string): string | undefined =>
    new RegExp(`${label}: (.*?)(?=, (?:default|choices|env):|$)`).exec(notes)?.[1];
  const usage =
    value === undefined ? names : `${names} ${noteOn('choices')?.replaceAll(', ', '|') ?? value.toUpperCase()}`;
  const defaults = [noteOn('env')?.replace(/.+/, '`$&`'), noteOn('default')].filter(Boolean).join(', or ');
  const meaning = text.replace(NOTES, '').replace(DURATION_FORMS, '');
  return [`\`${usage}\``, escaped(['', 'none'].includes(defaults) ? meaning : `${meaning} (default: ${defaults})`)];
}

/** For a separate program, which prints its own help. */
function meaningInOverview(name: string): string {
  return new RegExp(`^ {2}${name} \\S+ +([^;\\n]+)`, 'm').exec(helpOf([]))?.[1] ?? '';
}
