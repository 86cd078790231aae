/** Reads the loads that a user's module exports. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, extname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { installAdviceFor } from '../../src/cli/install-advice.ts';
import { invalid, messageOf } from '../../src/base/errors/errors.ts';
import { codeOf } from '../../src/base/errors/system-errors.ts';
import { editDistance } from '../../src/base/input/known-names.ts';
import { exportsOf } from '../../src/base/input/module-exports.ts';
import { isObject } from '../../src/base/input/objects.ts';
import { importNatively } from '../../src/runtime/native-import.ts';
import { isDefinition } from '../../src/definitions/calls/methods.ts';
import { OTHER_SIDE_QUERY, redirectImports } from './module-instances.ts';
import { LOAD_FIELDS } from './options.ts';
import { describeSharing, findCopy, SHARED_FILE, type Trees } from './own-copies.ts';
import { DefinitionWithoutLoad } from './sample-load.ts';
import type { Load } from './types.ts';

/** The bundles that a load may import, by specifier. */
const BUNDLES = {
  conclave: 'index.js',
  'conclave/state-machine': 'state-machine.js',
  'conclave/testing': 'testing.js',
};

interface OtherSide {
  readonly checkout?: string;
  readonly trees?: Trees | null;
}

type Importer = (url: string) => Promise<unknown>;

export async function importLoads(path: string, load: Importer = importNatively): Promise<Load[]> {
  if (!existsSync(path)) throw invalid(`The load ${path} does not exist.`);
  const namespace = await load(pathToFileURL(resolve(path)).href).catch((error: unknown) => {
    refuseSharedFile(error);
    throw invalid(`Cannot import ${path}: ${String(error)}${importHint(error)}`);
  });
  // A compiler nests the default export of the source one level deeper.
  const exported = exportsOf(exportsOf(namespace));
  checkSpelling(path, exported);
  const shared = Object.fromEntries(
    LOAD_FIELDS.filter((name) => name in exported).map((name) => [name, exported[name]]),
  );
  if ('operation' in exported && 'loads' in exported)
    throw invalid(`${path} exports both "operation" and "loads". Move operation into each load, or remove loads.`);
  if ('operation' in exported) return [{ name: basename(path, extname(path)), ...shared } as Load];
  const list = exported['loads'] ?? exported['default'];
  if (isDefinition(list)) throw new DefinitionWithoutLoad(path, list);
  if (!Array.isArray(list) || !list.every(isObject))
    throw invalid(`${path} must export a function named operation, or an array of loads named loads.`);
  const loads = list.map((own) => ({ ...shared, ...own }) as unknown as Load);
  if (new Set(loads.map(({ name }) => name)).size < loads.length)
    throw invalid(`Each load of ${path} needs its own name.`);
  return loads;
}

function refuseSharedFile(error: unknown): void {
  if (codeOf(error) === SHARED_FILE) throw invalid(messageOf(error));
}

/** Refuses a state machine that both sides would share by accident. Call it after `importOtherSide`. */
export async function checkMachines(loads: readonly Load[], others: readonly Load[], trees: Trees): Promise<void> {
  const filesOf = (side: readonly Load[]): string[] =>
    side
      .flatMap(({ stateMachine }) => (stateMachine?.protocol === 'file:' ? fileURLToPath(stateMachine) : []))
      .filter((file) => existsSync(file))
      .map((file) => realpathSync(file));
  const own = filesOf(loads);
  for (const file of new Set(filesOf(others))) {
    const copy = findCopy(file, trees) ?? findCopy(file, { own: trees.other, other: trees.own });
    if (own.includes(file) && copy !== null) throw invalid(describeSharing(file, copy));
    // The load need not import its state machine, whose own imports the hooks must see too.
    await importNatively(pathToFileURL(file).href + OTHER_SIDE_QUERY).catch(refuseSharedFile);
  }
}

function importHint(error: unknown): string {
  const advice = installAdviceFor(error);
  if (advice !== null) return `. ${advice}`;
  return error instanceof SyntaxError ? '. To see the line, run the file with node.' : '';
}

/**
 * Imports a second instance of the module and of its own files, so that two sides share no variables. Packages stay
 * shared, apart from Conclave if there is a `checkout`.
 */
export function importOtherSide(path: string, { checkout, trees = null }: OtherSide): Promise<Load[]> {
  redirectImports({ entryPoints: checkout === undefined ? new Map() : entryPointsOf(checkout), trees });
  const { cache } = createRequire(import.meta.url);
  for (const file of Object.keys(cache))
    if (file === resolve(path) || !/node_modules|dist[\\/](commonjs|library)|\.node$/.test(file))
      Reflect.deleteProperty(cache, file);
  // Only Node's own loader can redirect imports to the checkout.
  const load: Importer = checkout === undefined ? importNatively : (url) => import(url);
  return importLoads(path, (url) => load(url + OTHER_SIDE_QUERY));
}

function entryPointsOf(checkout: string): Map<string, string> {
  const entryPoints = new Map<string, string>();
  for (const [specifier, bundle] of Object.entries(BUNDLES)) {
    const file = resolve(checkout, 'dist/library', bundle);
    if (existsSync(file)) entryPoints.set(specifier, pathToFileURL(realpathSync(file)).href);
  }
  return entryPoints;
}

/** The module may export more, such as its state machine. But an export that is almost a field of a load is a typo. */
function checkSpelling(path: string, exported: object): void {
  for (const name of Object.keys(exported)) {
    const meant = LOAD_FIELDS.find(
      (field) => field !== name && editDistance(name.toLowerCase(), field.toLowerCase()) <= (field.length > 4 ? 1 : 0),
    );
    if (meant !== undefined && !(meant in exported))
      throw invalid(`${path} exports "${name}". Did you mean "${meant}"?`);
  }
}
