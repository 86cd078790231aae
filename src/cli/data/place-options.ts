/** Finds whether the command line names a data folder or a running cluster. */
import type { Command } from 'commander';
import { usageError } from '../errors.js';
import type { PlaceRequest } from './import-place.js';
import { givenToken } from '../remote/verbs.js';

/** As commander returns them. */
export interface ParsedPlace {
  url: string;
  token?: string;
}

/** A folder on the command line wins. The address in the environment applies only if neither was given. */
export function placeFor(data: string | undefined, { url, token }: ParsedPlace, command: Command): PlaceRequest {
  if (data === undefined) return { url, token: givenToken(token) };
  if (command.getOptionValueSource('url') !== 'cli') return { data };
  throw usageError(`use either a folder or --url: the cluster in ${data} must be stopped to read its files`);
}
