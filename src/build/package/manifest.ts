/** What package.json says about the project. The metadata of every package comes from here. */
import { readFileSync } from 'node:fs';
import { parseAddress, type Address } from './address.ts';

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly keywords: readonly string[];
  readonly author: string;
  readonly license: string;
  readonly files: readonly string[];
  readonly homepage?: string;
}

interface Settings extends Manifest {
  readonly repository?: string | { readonly url?: string };
  readonly publishedAs: { readonly npm: string; readonly mavenGroup?: string };
}

export function readSettings(): Settings & Record<string, unknown> {
  return JSON.parse(readFileSync('package.json', 'utf8')) as Settings & Record<string, unknown>;
}

/** Null: the project has no public address yet. */
export function readAddress(): Address | null {
  const { repository } = readSettings();
  if (repository === undefined) return null;
  return parseAddress(typeof repository === 'string' ? repository : (repository.url ?? ''));
}

/** The package.json that users get. Without scripts, no package manager has anything to run or to ask about. */
export function readManifest(): Manifest {
  const { scripts: _run, devDependencies: _tools, overrides: _pins, publishedAs: _names, ...manifest } = readSettings();
  const address = readAddress();
  if (address === null) return manifest;
  const links = { homepage: address.url, bugs: { url: `${address.url}/issues` } };
  const repository = { type: 'git', url: `git+${address.url}.git` };
  const linked = { ...links, ...manifest, repository };
  return linked;
}
