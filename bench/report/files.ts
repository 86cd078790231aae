/** The files of `--json`, `--csv`, `--compare` and `--charts`. */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf } from '../../src/base/errors/errors.js';
import { isObject } from '../../src/base/input/objects.js';
import { decodeText } from '../../src/base/input/text-input.js';
import type { Measurement } from '../harness/types.js';
import { UsageError, type Settings } from '../settings.js';
import type { Answer } from './compare.js';
import type { Circumstances } from './machine.js';

export interface SavedRun extends Circumstances {
  readonly figures: readonly Answer[];
  /** The rows of a load. */
  readonly measurements?: readonly Measurement[];
  /** Why the run of a load has ended early. */
  readonly error?: string;
}

interface Paths extends Pick<Settings, 'compare' | 'charts' | 'json'> {
  readonly csv?: string | null;
}

/** Checks all files before anything is measured. Returns the run to compare with. Throws a `UsageError`. */
export function openFiles({ compare, charts, json, csv = null }: Paths): SavedRun | null {
  if (csv !== null && [json, compare].some((path) => path !== null && resolve(path) === resolve(csv)))
    throw new UsageError(`--csv would replace the saved run ${csv}. Name another file.`);
  for (const [flag, path] of Object.entries({ json, csv }))
    if (path === '-') console.error(`bench: warning: --${flag} - writes a file named "-", not to standard output.`);
  try {
    const before = compare === null ? null : readRun(compare);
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

export function writeJson(path: string, run: object): void {
  writeFileSync(path, `${JSON.stringify(run, null, 2)}\n`);
}

function readRun(path: string): SavedRun {
  const text = decodeText(readFileSync(path));
  let run: unknown;
  try {
    run = JSON.parse(text);
  } catch {
    // Refused below, with the name of the file.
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
