/** Finds whether the command line names a data folder or a running cluster. */
import type { Command } from 'commander';
import { usageError } from '../errors.js';
import type { LocationRequest } from './location.js';
import { givenToken } from '../remote/verbs.js';

/** The options as Commander returns them. */
export interface ParsedLocation {
  url: string;
  token?: string;
}

/** A folder on the command line wins. The address in the environment applies only if neither was given. */
export function locationFor(
  data: string | undefined,
  { url, token }: ParsedLocation,
  command: Command,
): LocationRequest {
  if (data === undefined) return { url, token: givenToken(token) };
  if (command.getOptionValueSource('url') !== 'cli') return { data };
  throw usageError(`Use either a folder or --url. The cluster in ${data} must be stopped to read its files.`);
}
