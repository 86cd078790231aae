/** A place to which a release goes, and what each of them is given. */
import type { Address } from '../address.ts';
import type { Files } from '../files.ts';

export interface Release {
  readonly address: Address;
  readonly version: string;
  /** The wheels, jars and archives that carry Node, which other machines have written. */
  readonly platformFiles: Files;
}

export interface Upload {
  /** What `publish` does, as an order: "publish x on npm". */
  readonly summary: string;
  /**
   * Asks the registry whether it would take the upload. Makes nothing public. Resolves to false if it has it already.
   */
  check(): Promise<boolean>;
  publish(): Promise<void>;
}

export interface Target {
  /** The variables of the environment that publishing needs, each with what it holds. */
  readonly variables: Readonly<Record<string, string>>;
  /** The programs that only publishing needs. */
  readonly programs: readonly string[];
  /** Writes what would be uploaded into `folder`. Asks no registry about it. */
  prepare(release: Release, folder: string): Promise<Upload>;
}

/** Reads an environment variable. A CI workflow passes an unset secret as an empty string. */
export const variable = (name: string): string => process.env[name] ?? '';
