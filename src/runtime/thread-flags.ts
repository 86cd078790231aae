/**
 * Node's flags for the cluster's threads. A thread inherits them, so it would run the user's preloaded modules again,
 * and with `--inspect-brk` or `--inspect-wait` it would wait for a debugger of its own.
 */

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
/**
 * The flags that apply to each thread separately. A thread refuses those of V8 and of the whole process, which apply to
 * it anyway.
 */
const THREAD_FLAGS = [
  PRELOADS,
  /^(C|conditions|loader|strip-types|require-module|preserve-symlinks|enable-source-maps|addons)$/,
  /^experimental-(loader|(strip|transform)-types|(require|detect)-module|(vm|wasm)-modules|sqlite)$/,
  /^((experimental-)?permission|allow-(fs-read|fs-write|worker|child-process|addons|wasi|net|inspector))$/,
  /^((trace-|redirect-)?warnings|disable-warning|(trace-|throw-|pending-)?deprecation|unhandled-rejections)$/,
  /^(tls-(min|max)-v.*|tls-keylog|dns-result-order|network-family-autoselection.*|max-http-header-size|use-env-proxy)$/,
  /^((cpu|heap)-prof(-dir|-interval)?|diagnostic-dir)$/,
];

/**
 * The options for a thread, or none if it can inherit all flags. A user's module may need a preloaded loader, so its
 * thread keeps the preloads. `withoutBreak`: the bundle of `without-break.ts`.
 */
export function threadOptions(
  { execArgv, env }: Pick<NodeJS.Process, 'execArgv' | 'env'>,
  { runsUserModule, withoutBreak }: { readonly runsUserModule: boolean; readonly withoutBreak: string },
): ThreadOptions {
  const flags = groupFlags([...splitNodeOptions(env['NODE_OPTIONS'] ?? ''), ...execArgv]);
  const keepsPreloads = runsUserModule || env['CONCLAVE_THREAD_PRELOADS'] === 'on';
  const isSkipped = ({ name, words }: Flag): boolean =>
    !keepsPreloads && PRELOADS.test(name) && !words.some((word) => YARN_PNP.test(word));
  const isDebugged = flags.some(({ name }) => /^inspect\b/.test(name));
  if (!isDebugged && !flags.some(isSkipped)) return {};
  const kept = flags.filter((flag) => !isSkipped(flag) && THREAD_FLAGS.some((pattern) => pattern.test(flag.name)));
  return {
    execArgv: [...kept.flatMap(({ words }) => words), ...(isDebugged ? ['--require', withoutBreak] : [])],
    env: { ...env, NODE_OPTIONS: '' },
  };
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
