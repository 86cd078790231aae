/**
 * Keeps the results of the gates that have passed, so that a proof which was stopped can go on. They count only for the
 * same code.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { GateRow, Size } from './gate.ts';

const SOURCES = ['src', 'actors', 'bench', 'test'];

interface Kept {
  readonly code: string;
  readonly gates: Record<string, readonly GateRow[]>;
}

/** A digest of all that can change a result. Pages of the manual cannot. */
export function digestOfCode(root: string, size: Size): string {
  const paths = SOURCES.flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.md'))
    .map(({ parentPath, name }) => join(parentPath, name));
  const hash = createHash('sha256').update(`${process.version} ${size}`);
  for (const path of [...paths.sort(), join(root, 'package-lock.json')])
    hash.update(`${relative(root, path)}\0`).update(readFileSync(path));
  return hash.digest('hex');
}

export class PassedGates {
  readonly #path: string;
  readonly #kept: Kept;

  constructor(path: string, code: string) {
    const earlier = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Kept) : null;
    this.#path = path;
    this.#kept = earlier?.code === code ? earlier : { code, gates: {} };
  }

  /** Undefined: the gate has not run on this code, or has failed in its last run. */
  rowsOf(gate: string): readonly GateRow[] | undefined {
    const rows = this.#kept.gates[gate];
    return rows?.length && rows.every(({ passed }) => passed) ? rows : undefined;
  }

  note(gate: string, rows: readonly GateRow[]): void {
    this.#kept.gates[gate] = rows;
    mkdirSync(dirname(this.#path), { recursive: true });
    writeFileSync(`${this.#path}.new`, JSON.stringify(this.#kept));
    renameSync(`${this.#path}.new`, this.#path);
  }
}
