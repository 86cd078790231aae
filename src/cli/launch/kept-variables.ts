/**
 * Restores NODE_OPTIONS and similar variables for the user's command. The wrappers in the Python wheel and the archive
 * hide them from Conclave's own Node: they prefix each name with CONCLAVE_KEPT_, and set CONCLAVE_KEPT.
 */

const MARK = 'CONCLAVE_KEPT';
const PREFIX = `${MARK}_`;

/** The environment for a command of the user. */
export function withKeptVariables(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (environment[MARK] === undefined) return environment;
  // Drop the current NODE_OPTIONS, which came from CONCLAVE_NODE_OPTIONS and are meant only for Conclave.
  const { [MARK]: _mark, NODE_OPTIONS: _own, ...others } = environment;
  return Object.fromEntries(
    Object.entries(others).map(([name, value]) => [name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name, value]),
  );
}
