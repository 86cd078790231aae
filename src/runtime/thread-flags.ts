/**
 * Keeps a debugger out of the cluster's threads. A thread inherits Node's flags, and with `--inspect-brk` or
 * `--inspect-wait` it would wait for a debugger of its own.
 */

const INSPECTS = /(^|[\s"])--inspect\b/;
const WAITS = /(?<=^|\s)("?)--inspect[-_](brk|wait)\S*\1/g;
/** Flags that a custom state machine may need. A thread refuses many other flags, such as V8's. */
const LOADING =
  /^(-r|-C|--(require|import|loader|experimental-loader|conditions))(=|$)|^--(no-)?(experimental-(strip|transform)-types|strip-types|enable-source-maps|preserve-symlinks|warnings|deprecation)$/;
const TAKES_VALUE = /^(-r|-C|--(require|import|loader|experimental-loader|conditions))$/;

/** The options for a thread, or none without a debugger. `preloaded`: the bundle of `without-break.ts`. */
export function withoutDebugger(
  flags: readonly string[],
  environment: NodeJS.ProcessEnv,
  preloaded: string,
): { execArgv?: string[]; env?: NodeJS.ProcessEnv } {
  const { NODE_OPTIONS: given = '' } = environment;
  if (![given, ...flags].some((text) => INSPECTS.test(text))) return {};
  const kept = flags.filter((flag, at) => LOADING.test(flag) || TAKES_VALUE.test(flags[at - 1] ?? ''));
  return {
    execArgv: ['--require', preloaded, ...kept],
    env: { ...environment, NODE_OPTIONS: given.replace(WAITS, '') },
  };
}
