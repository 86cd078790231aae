/** Finds the test files, and reads from their opening comments in which runs they belong. */
import { readdirSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';
import { isInFull } from './support/in-full.ts';

export interface TestFile {
  /** The path of the source below `test`. `dist` may still hold the output of a deleted test. */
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

export function findTestFiles(sources = new URL('../../test/', import.meta.url)): TestFile[] {
  const paths = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.test.ts'));
  return paths
    .map((path) => path.replaceAll(sep, '/'))
    .sort()
    .map((path) => {
      const text = readFileSync(new URL(path, sources), 'utf8');
      const [opening = ''] = text.split('*/', 1);
      const hasFullForm = text.includes("/support/in-full.js'");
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
