/**
 * Node's flags for the cluster's threads. A thread inherits them, so it would run the user's preloaded modules again,
 * and with `--inspect-brk` or `--inspect-wait` it would wait for a debugger of its own.
 */
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { messageOf } from '../base/errors/errors.ts';

export interface ThreadOptions {
  readonly execArgv?: string[];
  readonly env?: NodeJS.ProcessEnv;
}

interface Flag {
  /** Without `--no-`, and with hyphens for underscores, which Node treats alike. */
  readonly name: string;
  /** The flag and its value as they were given. */
  readonly words: string[];
}

const PRELOADS = /^(r|require|import)$/;
/** Under Yarn's Plug'n'Play, no file of a package can be read without this module. */
const YARN_PNP = /\.pnp\.c?js$/;
/** Not `--inspect-port` and the like, which `node --test` always passes to its processes. */
const STARTS_INSPECTOR = /^inspect(-brk|-wait)?$/;
/** The flags that select the main program, or name files with further flags. */
const MAIN_THREAD_ONLY = /^(e|eval|p|pe|print|input-type|test|watch.*|env-file.*|experimental-(default-)?config-file)$/;
const UNKNOWN_FLAG = '--unknown-to-node';

/**
 * The options for a thread, or none if it can inherit all flags. A user's module may need a preloaded loader, so its
 * thread keeps the preloads. `withoutBreak`: the bundle of `without-break.ts`.
 */
export function threadOptions(
  { execArgv, env }: Pick<NodeJS.Process, 'execArgv' | 'env'>,
  { runsUserModule, withoutBreak }: { readonly runsUserModule: boolean; readonly withoutBreak: string },
): ThreadOptions {
  const fromVariable = groupFlags(splitNodeOptions(env['NODE_OPTIONS'] ?? ''));
  const fromCommand = groupFlags(execArgv);
  const keepsPreloads = runsUserModule || env['CONCLAVE_THREAD_PRELOADS'] === 'on';
  const isSkipped = ({ name, words }: Flag): boolean =>
    !keepsPreloads && PRELOADS.test(name) && !words.some((word) => YARN_PNP.test(word));
  // An editor sets `--inspect-publish-uid` in the variable, and starts the inspector from a preloaded module.
  const isDebugged =
    fromVariable.some(({ name }) => /^inspect\b/.test(name)) ||
    fromCommand.some(({ name }) => STARTS_INSPECTOR.test(name));
  if (!isDebugged && ![...fromVariable, ...fromCommand].some(isSkipped)) return {};
  const isWanted = (flag: Flag): boolean =>
    !isSkipped(flag) && !STARTS_INSPECTOR.test(flag.name) && !MAIN_THREAD_ONLY.test(flag.name);
  const command = keepAccepted(fromCommand.filter(isWanted), (words) => ({ execArgv: words, env: {} }));
  const variable = keepAccepted(fromVariable.filter(isWanted), (words) => ({ env: asNodeOptions(words) }));
  return {
    execArgv: isDebugged ? [...command, '--require', withoutBreak] : command,
    env: { ...env, ...asNodeOptions(variable) },
  };
}

/**
 * Returns the words of the flags that a thread accepts. It refuses those of the whole process, which apply to it
 * anyway. Node publishes no list, so this asks the constructor, with an unknown flag that prevents the thread's start.
 */
function keepAccepted(flags: readonly Flag[], toOptions: (words: string[]) => WorkerOptions): string[] {
  const errorFor = (words: readonly string[]): string => {
    try {
      void new Worker('', { eval: true, ...toOptions([...words, UNKNOWN_FLAG]) }).terminate();
      return '';
    } catch (error) {
      return messageOf(error);
    }
  };
  return flags.flatMap(({ words }) => (errorFor(words) === errorFor([]) ? words : []));
}

function asNodeOptions(words: readonly string[]): { NODE_OPTIONS: string } {
  const quote = (word: string): string => (/[ "]/.test(word) ? `"${word.replace(/["\\]/g, '\\$&')}"` : word);
  return { NODE_OPTIONS: words.map(quote).join(' ') };
}

/** As in Node, spaces separate words except within double quotes, where a backslash escapes the next character. */
function splitNodeOptions(options: string): string[] {
  const words = options.match(/(?:"(?:\\.|[^"\\])*"|[^ "])+/g) ?? [];
  const unescape = (_: string, quoted: string): string => quoted.replace(/\\(.)/g, '$1');
  return words.map((word) => word.replace(/"((?:\\.|[^"\\])*)"/g, unescape));
}

function groupFlags(words: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  for (const word of words) {
    const name = /^--?(?:no-)?([^=]*)/.exec(word.replaceAll('_', '-'))?.[1];
    if (name === undefined) flags.at(-1)?.words.push(word);
    else flags.push({ name, words: [word] });
  }
  return flags;
}
