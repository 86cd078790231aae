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
