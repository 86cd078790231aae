/**
 * Plants one defect into a temporary copy of its module. The modules that import it, directly or not, are copied too.
 * All others are shared between defects, and so loaded and optimised only once.
 */
import { mkdirSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { countText, withDefectText } from '../support/defect-text.ts';
import type { Found, search, Search } from './detectors/search.ts';
import type { SeededDefect } from './seeded-defect.ts';

const ENTRY = 'test/simulation/detectors/search.ts';
const IMPORT = /(?<=(?:from |import\(?\s*)')\.[^']+\.ts/g;
const IMPORT_OF_TYPES = /^(?:import|export) type [^;]*;/gm;
const root = fileURLToPath(new URL('../../', import.meta.url));

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** By path: the modules that import it. */
const importers = new Map<string, string[]>([[ENTRY, []]]);
for (const path of importers.keys()) {
  for (const name of read(path).replace(IMPORT_OF_TYPES, '').match(IMPORT) ?? []) {
    const imported = join(dirname(path), name);
    importers.getOrInsert(imported, []).push(path);
  }
}

/** How often the defect's text occurs in its file. It must be exactly once. */
export function occurrences({ file, text }: SeededDefect): number {
  return countText(read(`src/${file}.ts`), text);
}

/** Null if neither the recorded seed nor the first `maximumSeeds` find it. The copy exists only during the search. */
export async function searchDefect(
  defect: SeededDefect,
  recordedSeed?: number,
  maximumSeeds = 1000,
): Promise<Found | null> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-defect-'));
  const folder = temporary.path;

  copyInto(folder, `src/${defect.file}.ts`);
  const path = join(folder, 'src', `${defect.file}.ts`);
  writeFileSync(path, withDefectText(readFileSync(path, 'utf8'), defect));
  const url = pathToFileURL(join(folder, ENTRY));
  const copy = (await import(url.href)) as { readonly search: typeof search };
  const { detector = 'simulation', nodes, durability } = defect;
  return await copy.search({ detector, maximumSeeds, recordedSeed, nodes, durability } satisfies Search);
}

function copyInto(folder: string, defective: string): void {
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const copied = new Set([defective]);
  for (const path of copied) for (const importer of importers.get(path) ?? []) copied.add(importer);
  for (const path of copied) {
    const redirect = (name: string): string => {
      const imported = join(dirname(path), name);
      return copied.has(imported) ? name : pathToFileURL(join(root, imported)).href;
    };
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), read(path).replace(IMPORT, redirect));
  }
}
