/** Describes the commands and their flags in Markdown, from the program's own help. */
import { allVerbs, helpOf, type Verb } from '../../support/cli/command-tree.js';
import { escaped, optionTable, type OptionRow } from './options.js';

const STARTS = ['up', 'run', 'drill', 'launch'];
/** The page explains them once, for all commands that query a cluster. */
const REMOTE_FLAGS = ['--url', '--token', '--timeout', '--output', '--no-headers'];
/** The page explains it once too, and each command only says that it has it. */
const WATCH = '--watch';
/** The help of each start gives them another meaning. */
const OWN_FLAGS = ['--timeout'];
/** What the help adds to a flag's meaning, in parentheses. */
const NOTES = / \(((?:default|choices|env):[^)]*)\)/g;

export function describeCommands(): string {
  const shared = clusterFlags();
  const firstUses = new Map<string, string>();
  return allVerbs()
    .map((verb) => describeCommand(verb, sharedFlagsOf(verb, shared), firstUses))
    .join('\n\n');
}

export function describeClusterFlags(): string {
  return flagTable(helpOf(['run']), clusterFlags());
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
    const first = firstUses.get(row) ?? name;
    firstUses.set(row, first);
    byFirstUse.set(first, [...(byFirstUse.get(first) ?? []), flag]);
  }
  const own = byFirstUse.get(name) ?? [];
  byFirstUse.delete(name);
  const repeated = Array.from(byFirstUse, ([first, same]) => `\`${same.join('`, `')}\` as \`${first}\` does`);
  const taken = [...(flags.includes(WATCH) ? [`\`${WATCH}\``] : []), ...repeated].join('; ');
  const line = `**\`${words}\`**: ${escaped(meaning)}.${taken === '' ? '' : ` Takes ${taken}.`}`;
  return own.length === 0 ? line : `${line}\n\n${flagTable(help, own)}`;
}

function flagTable(help: string, flags: readonly string[]): string {
  return optionTable(
    'flag',
    flags.map((flag) => rowOf(help, flag)),
  );
}

function rowOf(help: string, flag: string): OptionRow {
  const line = new RegExp(`^ {2}((?:-\\w, )?${flag})(?: [<[](\\S+)[>\\]])? {2,}(.+)$`, 'm').exec(help);
  if (line === null) throw new Error(`The help does not explain ${flag}.`);
  const [, names, value, text = ''] = line;
  const notes = Array.from(text.matchAll(NOTES), ([, note = '']) => note.replaceAll('"', '')).join(', ');
  const noteOn = (label: string): string | undefined =>
    new RegExp(`${label}: (.*?)(?=, (?:default|choices|env):|$)`).exec(notes)?.[1];
  const type = value === undefined ? 'switch' : (noteOn('choices') ?? value);
  const defaults = [noteOn('env')?.replace(/.+/, '`$&`'), noteOn('default')].filter(Boolean).join(', or ');
  const fallback = defaults === '' && value === undefined ? 'off' : defaults || 'none';
  return [`\`${names}\``, type, escaped(fallback), escaped(text.replace(NOTES, ''))];
}

/** For a separate program, which prints its own help. */
function meaningInOverview(name: string): string {
  return new RegExp(`^ {2}${name} \\S+ +([^;\\n]+)`, 'm').exec(helpOf([]))?.[1] ?? '';
}
