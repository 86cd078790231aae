/**
 * NODE_OPTIONS and its like are meant for the user's own Node. The commands of the wheel and of the archive hide them
 * from the Node of Conclave: they put CONCLAVE_KEPT_ before each name, and set CONCLAVE_KEPT. This undoes that.
 */

const MARK = 'CONCLAVE_KEPT';
const PREFIX = `${MARK}_`;

/** The environment for a command of the user. */
export function withKeptVariables(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (environment[MARK] === undefined) return environment;
  // These NODE_OPTIONS are those of CONCLAVE_NODE_OPTIONS.
  const { [MARK]: _mark, NODE_OPTIONS: _own, ...others } = environment;
  return Object.fromEntries(
    Object.entries(others).map(([name, value]) => [name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name, value]),
  );
}
