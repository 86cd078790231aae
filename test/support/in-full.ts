/**
 * Some test files have a short form for CI, and a full one with further clients, sizes and seeds. The proof runs every
 * file that imports this module in full.
 */

export const IN_FULL = 'CONCLAVE_TEST_IN_FULL';

export const isInFull = process.env[IN_FULL] === 'true';

/** All cases in full, and otherwise only the named ones. */
export function casesOf<Case>(all: Readonly<Record<string, Case>>, ...short: string[]): [string, Case][] {
  const unknown = short.filter((name) => !(name in all));
  if (unknown.length > 0) throw new Error(`There is no case ${unknown.join(', ')}.`);
  return Object.entries(all).filter(([name]) => isInFull || short.includes(name));
}

/** This many generated cases in full, and otherwise a third of them. */
export const runsOf = (full: number): number => (isInFull ? full : Math.ceil(full / 3));
