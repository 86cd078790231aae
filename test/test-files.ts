/** Finds the test files, and reads from their opening comments in which runs they belong. */
import { readdirSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';

export interface TestFile {
  /** The path of the source below `test`. `dist` may still hold the output of a deleted test. */
  readonly path: string;
  readonly isProof: boolean;
  /** A quick proof runs it too. */
  readonly isQuick: boolean;
  readonly isLong: boolean;
  /** It takes minutes, so it must not be the last to start. */
  readonly startsFirst: boolean;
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
      return {
        path,
        isProof: / @proof\b/.test(opening),
        isQuick: / @quick\b/.test(opening),
        isLong: / @long\b/.test(opening),
        startsFirst: / @first\b/.test(opening),
        hasFullForm: text.includes("/support/in-full.js'"),
      };
    });
}

/** More files in one process would set the time of the whole run. Fewer would each load and optimise the same code. */
const MAX_FILES_PER_PROCESS = 20;

/** The paths of the files that share a process, by its name: a long file, `offline/`, or `cluster/ (2 of 5)`. */
export function groupByProcess(files: readonly TestFile[]): Map<string, string[]> {
  const byFolder = new Map<string, string[]>();
  for (const { path, isLong, isProof } of files) {
    const name = isLong || isProof ? path : path.replace(/\/.*/, '/');
    byFolder.set(name, [...(byFolder.get(name) ?? []), path]);
  }
  return new Map([...byFolder].flatMap(([name, paths]) => split(name, paths)));
}

/** Neighbours stay together, since they load the same code. */
function split(name: string, paths: string[]): [name: string, paths: string[]][] {
  const count = Math.ceil(paths.length / MAX_FILES_PER_PROCESS);
  if (count === 1) return [[name, paths]];
  const startOf = (part: number): number => Math.round((part * paths.length) / count);
  return Array.from({ length: count }, (_, part) => [
    `${name} (${part + 1} of ${count})`,
    paths.slice(startOf(part), startOf(part + 1)),
  ]);
}
