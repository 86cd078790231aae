/** Finds the test files, and reads from their opening comments in which runs they belong. */
import { readdirSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';

const sources = new URL('../../test/', import.meta.url);

export interface TestFile {
  /** The path of the source below `test`. `dist` may still hold the output of a deleted test. */
  readonly path: string;
  readonly isProof: boolean;
  readonly isLong: boolean;
}

export function findTestFiles(): TestFile[] {
  const paths = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.test.ts'));
  return paths
    .map((path) => path.replaceAll(sep, '/'))
    .sort()
    .map((path) => {
      const [opening = ''] = readFileSync(new URL(path, sources), 'utf8').split('*/', 1);
      return { path, isProof: / @proof\b/.test(opening), isLong: / @long\b/.test(opening) };
    });
}
