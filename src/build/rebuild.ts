/**
 * Builds the bundles whose sources have changed. `--types` adds the type check and the declaration files, which take
 * far longer than everything else.
 *
 * Each part leaves a record of the files that it was made from and of the files that it wrote, and is made again when
 * either differs. The record is removed first and written last, so that an interrupted build is never trusted.
 * Everything is printed to stderr, because `npm start` may print JSON to stdout afterwards.
 */
import { hash } from 'node:crypto';
import fs from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { withSlashes } from './bundles.ts';
import { BUNDLES, TYPES, type Part } from './parts.ts';

type Digests = Record<string, string>;

interface BuildRecord {
  readonly common?: string;
  readonly written?: string;
  /** Missing after a failure. */
  readonly digests?: Digests | undefined;
}

/** A change to one of these rebuilds every part. */
const COMMON_SOURCES = ['src/build/*.{ts,js,json}', 'tsconfig.json', 'package.json', 'package-lock.json'];
const LOCK = 'dist/build.lock';
const LOCK_POLL_MS = 100;

const recordOf = ({ name }: Part): string => `dist/${name}.built`;
const digestOf = (path: string): string => hash('sha1', fs.existsSync(path) ? fs.readFileSync(path) : '');
const digestsOf = (paths: string[]): Digests => Object.fromEntries(paths.map((path) => [path, digestOf(path)]));
const listWritten = (part: Part): string => part.written().sort().join('\n');

/** Empty where the last build was interrupted. */
function readRecord(part: Part): BuildRecord {
  try {
    return JSON.parse(fs.readFileSync(recordOf(part), 'utf8')) as BuildRecord;
  } catch {
    return {};
  }
}

/** Compares a part with its record. */
function inspect(part: Part): { common: string; isIntact: boolean; isBuilt: boolean } {
  const record = readRecord(part);
  const common = fs.globSync(COMMON_SOURCES).map(withSlashes).sort().map(digestOf).join();
  const isIntact = record.common === common && record.written === listWritten(part);
  const sources = new Set([...part.sources(), ...Object.keys(record.digests ?? {})]);
  return { common, isIntact, isBuilt: isIntact && isDeepStrictEqual(digestsOf([...sources]), record.digests) };
}

async function build(part: Part): Promise<void> {
  const { common, isIntact, isBuilt } = inspect(part);
  if (isBuilt) return;
  const read = digestsOf(part.sources());
  const addSource = (file: string): void => {
    // An absolute path would still name the original in a copy of the checkout.
    const path = withSlashes(relative('.', file));
    read[path] ??= digestOf(path);
  };
  let digests: Digests | undefined;
  fs.rmSync(recordOf(part), { force: true });
  try {
    await part.make(addSource, isIntact);
    // The output may hold either version of a source that was saved meanwhile, so neither may count as built.
    for (const [path, digest] of Object.entries(read)) if (digestOf(path) !== digest) read[path] = 'changed';
    digests = read;
  } catch (error) {
    process.stderr.write(`The build of the ${part.name} failed: ${(error as Error).message}\n`);
    process.exitCode = 1;
  }
  fs.writeFileSync(recordOf(part), JSON.stringify({ common, digests, written: listWritten(part) }));
}

/** Tests that start at the same time each ask for a build. The lock is held until this process exits. */
async function lock(): Promise<void> {
  fs.mkdirSync('dist', { recursive: true });
  for (;;) {
    try {
      fs.writeFileSync(LOCK, String(process.pid), { flag: 'wx' });
      process.once('exit', () => fs.rmSync(LOCK, { force: true }));
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    await delay(LOCK_POLL_MS);
    if (isAbandoned()) fs.rmSync(LOCK, { force: true });
  }
}

function isAbandoned(): boolean {
  try {
    const owner = Number(fs.readFileSync(LOCK, 'utf8'));
    return owner === 0 || owner === process.pid || !process.kill(owner, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

process.chdir(join(import.meta.dirname, '../..'));
const parts = process.argv.includes('--types') ? [...BUNDLES, TYPES] : BUNDLES;
const changed = parts.filter((part) => !inspect(part).isBuilt);
if (changed.length > 0) {
  if (!fs.existsSync('node_modules/rolldown')) {
    process.stderr.write('The build needs the development packages: run npm ci first.\n');
    process.exit(1);
  }
  process.stderr.write(`Building what has changed (${changed.map(({ name }) => name).join(', ')}).\n`);
  await lock();
  await Promise.all(changed.map(build));
}
