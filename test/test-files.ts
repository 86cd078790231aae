/** Finds the test files, and reads from their opening comments in which runs they belong. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { isInFull } from './support/in-full.ts';

export interface TestFile {
  /** The path below `test`. */
  readonly path: string;
  readonly isProof: boolean;
  /** A quick proof runs it too. */
  readonly isQuick: boolean;
  readonly isLong: boolean;
  /** It takes minutes, so it must not be the last to start. */
  readonly startsFirst: boolean;
  /** It shares its process with no other file. */
  readonly isAlone: boolean;
  /** It imports `support/in-full.ts`. */
  readonly hasFullForm: boolean;
}

export function findTestFiles(sources = new URL('./', import.meta.url)): TestFile[] {
  return globSync('**/*.test.ts', { cwd: sources })
    .map((path) => path.replaceAll(sep, '/'))
    .sort()
    .map((path) => {
      const text = readFileSync(new URL(path, sources), 'utf8');
      const [opening = ''] = text.split('*/', 1);
      const hasFullForm = text.includes("/support/in-full.ts'");
      return {
        path,
        isProof: / @proof\b/.test(opening),
        isQuick: / @quick\b/.test(opening),
        isLong: / @long\b/.test(opening),
        startsFirst: / @first\b/.test(opening),
        isAlone: / @(alone|first|proof)\b/.test(opening) || (isInFull && hasFullForm),
        hasFullForm,
      };
    });
}

/** An import of code, or the URL of a module for a thread or a process. */
const NAMED_MODULE = /^(?:import|export) type [^;]*;|(?:from |import ?\(?|URL\(|resolve\()['`]([\w./-]+\.ts)/gm;

interface Module {
  readonly path: string;
  readonly text: string;
  readonly named: readonly string[];
}

const modules = new Map<string, Module>();

function readModule(path: string): Module {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const names = [...text.matchAll(NAMED_MODULE)].flatMap(([, name]) => name ?? []);
  return { path, text, named: names.map((name) => join(dirname(path), name)) };
}

/** The modules that these files may load, nearest first. */
export function* modulesOf(files: readonly string[]): Generator<Module> {
  const reached = new Set(files);
  for (const path of reached) {
    const module = modules.getOrInsertComputed(path, readModule);
    yield module;
    for (const named of module.named) reached.add(named);
  }
}

export function needBundles(files: readonly string[]): boolean {
  return modulesOf(files).some(({ path }) => path.endsWith(`${sep}build-if-stale.ts`));
}

/** More files in one process would set the time of the whole run. Fewer would each load and optimise the same code. */
const MAX_FILES_PER_PROCESS = { short: 20, long: 8 };

/** The files that share a process, by its name: one file, `offline/`, or `cli/ long (2 of 5)`. */
export function groupByProcess(files: readonly TestFile[]): Map<string, TestFile[]> {
  const byFolder = new Map<string, TestFile[]>();
  for (const file of files) {
    const name = file.isAlone ? file.path : file.path.replace(/\/.*/, file.isLong ? '/ long' : '/');
    byFolder.set(name, [...(byFolder.get(name) ?? []), file]);
  }
  return new Map([...byFolder].flatMap(([name, members]) => split(name, members)));
}

/** Neighbours stay together, since they load the same code. */
function split(name: string, files: TestFile[]): [name: string, files: TestFile[]][] {
  const count = Math.ceil(files.length / MAX_FILES_PER_PROCESS[files[0]?.isLong ? 'long' : 'short']);
  if (count === 1) return [[name, files]];
  const startOf = (part: number): number => Math.round((part * files.length) / count);
  return Array.from({ length: count }, (_, part) => [
    `${name} (${part + 1} of ${count})`,
    files.slice(startOf(part), startOf(part + 1)),
  ]);
}
