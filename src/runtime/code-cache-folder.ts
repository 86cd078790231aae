/** Decides whether this process keeps compiled code (see `code-cache.ts`), and where. */
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';

/** Null: no compiled code is read or written. */
export function findCodeCacheFolder(): string | null {
  const { CONCLAVE_CODE_CACHE: named = '', NODE_V8_COVERAGE: coverage = '' } = process.env;
  // Node reads source maps only for the modules that it has loaded itself.
  if (named === 'off' || coverage !== '' || process.sourceMapsEnabled) return null;
  // The default folder is inside the package, so it is as trustworthy as the program, and is removed with it.
  const folder = named === '' ? fileURLToPath(new URL('../../code-cache', import.meta.url)) : resolve(named);
  return join(folder, `${process.version}-${process.arch}-${cachedDataVersionTag().toString(16)}`);
}
