/** The files of `--json`, `--csv`, `--compare` and `--charts`. */
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf } from '../../src/base/errors/errors.ts';
import { isObject } from '../../src/base/input/objects.ts';
import { readTextFile } from '../../src/cli/input/text-file.ts';
import type { Measurement } from '../harness/types.ts';
import { UsageError } from '../settings.ts';
import type { Answer } from './compare.ts';
import type { Circumstances } from './machine.ts';

export interface SavedRun extends Circumstances {
  readonly figures: readonly Answer[];
  /** The rows of a load. */
  readonly measurements?: readonly Measurement[];
  /** Why the run of a load has ended early. */
  readonly error?: string;
}

type Paths = { readonly [Flag in 'compare' | 'charts' | 'json' | 'csv']?: string | null | undefined };

/** Checks all files before anything is measured. Returns the run to compare with. Throws a `UsageError`. */
export async function openFiles(paths: Paths): Promise<SavedRun | null> {
  const { compare = null, charts = null, json = null, csv = null } = paths;
  checkTargets(json, csv, compare);
  try {
    const before = compare === null ? null : await readRun(compare);
    if (charts !== null) mkdirSync(charts, { recursive: true });
    for (const path of [json, csv].filter((each) => each !== null)) {
      mkdirSync(dirname(path), { recursive: true });
      closeSync(openSync(path, 'a'));
    }
    return before;
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

function checkTargets(json: string | null, csv: string | null, compare: string | null): void {
  if (csv !== null && [json, compare].some((path) => path !== null && resolve(path) === resolve(csv)))
    throw new UsageError(`--csv would replace the saved run ${csv}. Name another file.`);
  for (const [flag, path] of Object.entries({ json, csv }))
    if (path === '-')
      throw new UsageError(`--${flag} cannot write to standard output, which has the table. Name a file.`);
}

export function writeJson(path: string, run: object): void {
  writeFileSync(path, `${JSON.stringify(run, null, 2)}\n`);
}

async function readRun(path: string): Promise<SavedRun> {
  const text = await readTextFile(path);
  let run: unknown;
  try {
    run = JSON.parse(text);
  } catch (error) {
    throw new TypeError(`${path} is not a file written by --json: ${messageOf(error)}`, { cause: error });
  }
  if (
    isObject(run) &&
    Array.isArray(run['figures']) &&
    run['figures'].every(isFigure) &&
    areRows(run['measurements'] ?? [])
  )
    return run as unknown as SavedRun;
  throw new TypeError(`${path} is not a file written by --json.`);
}

function areRows(rows: unknown): boolean {
  return Array.isArray(rows) && rows.every(isObject);
}

function isFigure(figure: unknown): boolean {
  if (!isObject(figure)) return false;
  const { name, value, repeats } = figure;
  return typeof name === 'string' && typeof (value ?? 0) === 'number' && Array.isArray(repeats ?? []);
}
