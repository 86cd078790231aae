/** A temporary copy of the core and of the explorer with one defect planted. */
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { countText, withDefectText } from '../support/defect-text.ts';
import type { PlantedDefect } from './planted-defects.ts';
import type { search } from './search.ts';

const COPIED = [
  'src/base/errors',
  'src/base/random/random.ts',
  'src/consensus/raft',
  'src/simulation',
  'test/consensus/raft/support/state-copy.ts',
  'test/exploration',
];
const root = fileURLToPath(new URL('../../', import.meta.url));

/** How often the defect's text occurs in its file. It must be exactly once. */
export function occurrences({ file, text }: PlantedDefect): number {
  return countText(readFileSync(join(root, 'src/consensus/raft', `${file}.ts`), 'utf8'), text);
}

/** The folder exists only during `use`. */
export async function withDefect<T>(defect: PlantedDefect, use: (planted: typeof search) => T): Promise<T> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-explored-defect-'));
  const folder = temporary.path;

  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  for (const name of COPIED) {
    cpSync(join(root, name), join(folder, name), { recursive: true });
  }
  const path = join(folder, 'src/consensus/raft', `${defect.file}.ts`);
  writeFileSync(path, withDefectText(readFileSync(path, 'utf8'), defect));
  const planted = (await import(pathToFileURL(join(folder, 'test/exploration/search.ts')).href)) as {
    search: typeof search;
  };
  return use(planted.search);
}
