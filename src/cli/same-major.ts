/** The one check between releases: those with the same major version only add routes and fields. */
import { CommandError, ExitCode } from './errors.ts';

/** Every response of a service has this header, and `/livez` gives one without a token or a change. */
export const VERSION_HEADER = 'conclave-version';

export function majorOf(version: string): number {
  return Number.parseInt(version, 10);
}

/** `caller`: what has the version `own`. */
export function demandSameMajor(url: string, theirs: string, own: string, caller: 'command' | 'launcher'): void {
  if (majorOf(theirs) === majorOf(own)) return;
  const problem = `${url} is conclave ${theirs}, but this ${caller} is ${own}.`;
  throw new CommandError(`${problem} Use a ${caller} of the cluster's version.`, ExitCode.failure);
}
