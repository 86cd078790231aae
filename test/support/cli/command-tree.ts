/** The commands as the program's own help lists them, so that tests cannot miss any. */
import { parseCommandLine } from '../../../src/cli/command-line.ts';

export interface Verb {
  /** "topic create" */
  name: string;
  /** The required arguments, as in the usage: "<name>". */
  required: string[];
  /** Long flags, such as "--partitions". */
  flags: string[];
}

/** All commands except those that only group others. */
export function allVerbs(path: readonly string[] = []): Verb[] {
  const help = helpOf(path);
  const inner = commandsIn(help);
  if (inner.length > 0) return inner.flatMap((word) => allVerbs([...path, word]));
  const usage = /^Usage: conclave (.*)$/m.exec(help)?.[1] ?? '';
  const flags = [...help.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)/gm)].map(([, flag = '']) => flag);
  return [{ name: path.join(' '), required: usage.match(/<[^>]+>/g) ?? [], flags }];
}

/** By the words of the command. Each costs a new parser of all commands. */
const helps = new Map<string, string>();

/** Empty for a command that prints its own help. */
export function helpOf(path: readonly string[]): string {
  const known = helps.get(path.join(' '));
  if (known !== undefined) return known;
  let help = '';
  parseCommandLine([...path, '--help'], { stdout: (text) => (help += text), columns: 1_000 });
  helps.set(path.join(' '), help);
  return help;
}

const OTHER_PARTS = /^(Options|Arguments|Examples|Faults|Exit codes):/;

function commandsIn(help: string): string[] {
  const parts = help.split(/\n\n/).filter((part) => /^[A-Z][^\n]*:\n/.test(part) && !OTHER_PARTS.test(part));
  const words = parts.flatMap((part) => [...part.matchAll(/^ {2}([a-z][a-z-]*)/gm)].map(([, word = '']) => word));
  return words.filter((word) => word !== 'help');
}
