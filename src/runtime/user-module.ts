/** Imports a user's module: with Node's own loader if that can, and otherwise, for TypeScript, with jiti. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, findPackageJSON } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as Jiti from 'jiti';
import { findCacheRoot } from './code-cache-folder.ts';

const TYPESCRIPT = /\.[cm]?tsx?$/;

export async function importUserModule(url: string): Promise<unknown> {
  const parsed = new URL(url);
  if (isTypeScriptOfCommonJs(parsed)) return importWithJiti(fileURLToPath(parsed), parsed);
  try {
    return await import(url);
  } catch (error) {
    const file = findTypeScript(parsed, error);
    if (file === null) throw error;
    return importWithJiti(file, parsed);
  }
}

/** Before Node fails on the imports of such a file, it warns that the package must change its type. */
function isTypeScriptOfCommonJs(url: URL): boolean {
  if (url.protocol !== 'file:' || !url.pathname.endsWith('.ts') || !existsSync(url)) return false;
  // Bun lacks this function, and reads such a file itself.
  const manifest = (findPackageJSON as typeof findPackageJSON | undefined)?.(url);
  return manifest !== undefined && /"type"\s*:\s*"commonjs"/.test(readFileSync(manifest, 'utf8'));
}

/**
 * Node refuses TypeScript in many ways: by its extension, its syntax, or the paths and types that it imports. So any
 * error counts. One of the module's own is thrown again by jiti.
 */
function findTypeScript(url: URL, error: unknown): string | null {
  if (url.protocol !== 'file:') return null;
  const source = sourceFileOf(url);
  const importsTypeScript = (error as { code?: unknown } | null)?.code === 'ERR_UNKNOWN_FILE_EXTENSION';
  return (TYPESCRIPT.test(source) || importsTypeScript) && existsSync(source) ? source : null;
}

/** TypeScript's imports name the compiled file, and a URL may do the same. */
export function sourceFileOf(url: URL): string {
  const file = fileURLToPath(url);
  return existsSync(file) ? file : file.replace(/js$/, 'ts');
}

async function importWithJiti(file: string, { search, href }: URL): Promise<unknown> {
  const require = createRequire(import.meta.url);
  const { createJiti } = require('jiti') as typeof Jiti;
  const cacheRoot = findCacheRoot();
  const jiti = createJiti(file, {
    // jiti's default may be a temporary folder that all users share.
    fsCache: cacheRoot !== null && join(cacheRoot, 'typescript'),
    // Its cache is that of `require`, which would keep the definition of an earlier start in this thread.
    moduleCache: false,
    interopDefault: false,
    tsconfigPaths: true,
  });
  const source = readFileSync(file, 'utf8');
  // jiti knows only the file, but a module may read its options from its URL.
  const withUrl =
    search === '' ? source : source.replaceAll(['import', 'meta', 'url'].join('.'), () => JSON.stringify(href));
  // As with Node's import of CommonJS, the exports become the default export.
  return { default: await jiti.evalModule(withUrl, { filename: file, async: true, forceTranspile: true }) };
}
