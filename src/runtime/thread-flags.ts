/**
 * A thread inherits Node's flags. With `--inspect-brk` or `--inspect-wait` it would wait for a debugger of its own, and
 * stop at its first line.
 */

const WAITS = /^--inspect[-_](brk|wait)\b/;
const WAITS_IN_VARIABLE = /(?<=^|\s)("?)--inspect[-_](brk|wait)\S*\1/g;
/** A user's state machine may need these. A thread refuses many others, such as those of V8, if it is given them. */
const LOADING =
  /^(-r|-C|--(require|import|loader|experimental-loader|conditions))(=|$)|^--(no-)?(experimental-(strip|transform)-types|strip-types|enable-source-maps|preserve-symlinks|warnings|deprecation)$/;
const TAKES_VALUE = /^(-r|-C|--(require|import|loader|experimental-loader|conditions))$/;

/** The options for a thread. Without such a flag there are none, and it inherits everything. */
export function withoutDebugger(
  flags: readonly string[],
  environment: NodeJS.ProcessEnv,
): { execArgv?: string[]; env?: NodeJS.ProcessEnv } {
  const { NODE_OPTIONS: given = '' } = environment;
  const kept = given.replace(WAITS_IN_VARIABLE, '');
  if (kept === given && !flags.some((flag) => WAITS.test(flag))) return {};
  return {
    execArgv: flags.filter((flag, at) => LOADING.test(flag) || TAKES_VALUE.test(flags[at - 1] ?? '')),
    env: { ...environment, NODE_OPTIONS: kept },
  };
}
