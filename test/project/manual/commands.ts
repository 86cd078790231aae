/** Describes the commands and their flags in Markdown, from the program's own help. */
import { allVerbs, helpOf, type Verb } from '../../support/cli/command-tree.js';

const STARTS = ['up', 'run', 'drill', 'launch'];
/** The page explains them once, for all commands that query a cluster. */
const REMOTE_FLAGS = ['--url', '--token', '--timeout', '--output', '--no-headers'];
/** The help of each start gives them another meaning. */
const OWN_FLAGS = ['--timeout'];

export function describeCommands(): string {
  const shared = clusterFlags();
  return allVerbs()
    .map((verb) => describeCommand(verb, sharedFlagsOf(verb, shared)))
    .join('\n');
}

export function describeClusterFlags(): string {
  const help = helpOf(['run']);
  return clusterFlags()
    .map((flag) => {
      const [, usage, meaning = ''] = new RegExp(`^ {2}(${flag}(?: \\S+)?) {2,}(.+)$`, 'm').exec(help) ?? [];
      return `- \`${usage}\`: ${escaped(meaning.replace(/ \((?:default|env)\b.*/, ''))}`;
    })
    .join('\n');
}

/** The flags that every way to start a cluster takes. */
function clusterFlags(): string[] {
  const [first = [], ...others] = allVerbs().flatMap(({ name, flags }) => (STARTS.includes(name) ? [flags] : []));
  return first.filter((flag) => ![...OWN_FLAGS, '--help'].includes(flag) && others.every((own) => own.includes(flag)));
}

function sharedFlagsOf({ name, flags }: Verb, ofClusters: readonly string[]): readonly string[] {
  if (STARTS.includes(name)) return ofClusters;
  return REMOTE_FLAGS.every((flag) => flags.includes(flag)) ? REMOTE_FLAGS : [];
}

function describeCommand({ name, flags }: Verb, shared: readonly string[]): string {
  const [usage = '', meaning = ''] = helpOf(name.split(' ')).split('\n\n');
  if (usage === '') return `- **\`${name}\`**: ${meaningInOverview(name)}.`;
  const words = usage.replace('Usage: conclave ', '').replace(' [options]', '');
  const own = flags.filter((flag) => flag !== '--help' && !shared.includes(flag));
  return `- **\`${words}\`**: ${escaped(meaning)}.${own.length === 0 ? '' : ` \`${own.join(' ')}\``}`;
}

/** For a separate program, which prints its own help. */
function meaningInOverview(name: string): string {
  return new RegExp(`^ {2}${name} \\S+ +([^;\\n]+)`, 'm').exec(helpOf([]))?.[1] ?? '';
}

function escaped(text: string): string {
  return text.replace(/[*<]/g, '\\$&');
}
