/** Reads the loads that a user's module exports. */
import { existsSync, realpathSync } from 'node:fs';
import Module, { createRequire, register } from 'node:module';
import { basename, extname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installAdviceFor } from '../../src/cli/install-advice.js';
import { invalid } from '../../src/base/errors/errors.js';
import { editDistance } from '../../src/base/input/known-names.js';
import { exportsOf } from '../../src/base/input/module-exports.js';
import { isObject } from '../../src/base/input/objects.js';
import { importNatively } from '../../src/runtime/native-import.js';
import { isDefinition } from '../../src/definitions/calls/methods.js';
import { CHECKOUT_QUERY, initialize, resolveSync } from './module-instances.js';
import { LOAD_FIELDS } from './options.js';
import { DefinitionWithoutLoad } from './sample-load.js';
import type { Load } from './types.js';

/** The bundles that a load may import, by specifier. */
const BUNDLES = {
  conclave: 'index.js',
  'conclave/state-machine': 'state-machine.js',
  'conclave/testing': 'testing.js',
};

export async function importLoads(path: string, query = ''): Promise<Load[]> {
  if (!existsSync(path)) throw invalid(`The load ${path} does not exist.`);
  const url = pathToFileURL(resolve(path)).href + query;
  // Only Node's own loader can redirect the imports of a second instance.
  const namespace: unknown = await (query === '' ? importNatively(url) : import(url)).catch((error: unknown) => {
    throw invalid(`Cannot import ${path}: ${String(error)}${importHint(error)}`);
  });
  // A compiler nests the default export of the source one level deeper.
  const exported = exportsOf(exportsOf(namespace));
  checkSpelling(path, exported);
  const shared = Object.fromEntries(
    LOAD_FIELDS.filter((name) => name in exported).map((name) => [name, exported[name]]),
  );
  // Released versions measure `operation`, whatever else the module exports.
  if ('operation' in exported && 'loads' in exported)
    console.error(`bench: warning: ${path} exports "operation", so "loads" is ignored. Move operation into each load.`);
  if ('operation' in exported) return [{ name: basename(path, extname(path)), ...shared } as Load];
  const list = exported['loads'] ?? exported['default'];
  if (isDefinition(list)) throw new DefinitionWithoutLoad(path, list);
  if (!Array.isArray(list) || !list.every(isObject))
    throw invalid(`${path} must export a function named operation, or an array of loads named loads.`);
  const loads = list.map((load) => ({ ...shared, ...load }) as unknown as Load);
  if (new Set(loads.map(({ name }) => name)).size < loads.length)
    throw invalid(`Each load of ${path} needs its own name.`);
  return loads;
}

function importHint(error: unknown): string {
  const advice = installAdviceFor(error);
  if (advice !== null) return `. ${advice}`;
  if (error instanceof SyntaxError) return '. To see the line, run the file with node.';
  return /Unknown file extension "\.[cm]?ts"/.test(String(error))
    ? '. With --checkout, TypeScript needs Node 22.18 or later.'
    : '';
}

/** Imports a second instance of the module and of its own files. Packages other than Conclave stay shared. */
export function importLoadsAgain(path: string, checkout: string): Promise<Load[]> {
  redirectImports(checkout);
  const { cache } = createRequire(import.meta.url);
  for (const file of Object.keys(cache))
    if (file === resolve(path) || !/node_modules|dist[\\/](commonjs|library)|\.node$/.test(file))
      Reflect.deleteProperty(cache, file);
  return importLoads(path, CHECKOUT_QUERY);
}

function redirectImports(checkout: string): void {
  const entryPoints = new Map<string, string>();
  for (const [specifier, bundle] of Object.entries(BUNDLES)) {
    const file = resolve(checkout, 'dist/library', bundle);
    if (existsSync(file)) entryPoints.set(specifier, pathToFileURL(realpathSync(file)).href);
  }
  // Node 26 deprecates `register`, and Node 20 has no `registerHooks`.
  const { registerHooks } = Module as { registerHooks?: (hooks: { resolve: typeof resolveSync }) => unknown };
  if (registerHooks === undefined) register('./module-instances.js', import.meta.url, { data: entryPoints });
  else {
    initialize(entryPoints);
    registerHooks({ resolve: resolveSync });
  }
}

/** The module may export more, such as its state machine. But an export that is almost a field of a load is a typo. */
function checkSpelling(path: string, exported: object): void {
  for (const name of Object.keys(exported)) {
    const meant = LOAD_FIELDS.find(
      (field) => field !== name && editDistance(name.toLowerCase(), field.toLowerCase()) <= (field.length > 4 ? 1 : 0),
    );
    if (meant === undefined || meant in exported) continue;
    const message = `${path} exports "${name}". Did you mean "${meant}"?`;
    // Released versions accept an export such as `tearDown`.
    if (meant !== 'teardown') throw invalid(message);
    console.error(`bench: warning: ${message}`);
  }
}
