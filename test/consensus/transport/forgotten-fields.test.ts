/** The compiler finds a new field of a Raft message that a flat frame, or an item of `watchLinks()`, would drop. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { repositoryRoot } from '../../support/project/repository.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('a new optional field of a Raft message');
const pathOf = (file: string): string => fileURLToPath(new URL(file, repositoryRoot));
const BOTH = ['flat-frames.ts', 'link-item-numbers.ts'];

/** Returns the files that no longer compile. */
function compileWithFieldIn(module: string, type: string): Promise<string[]> {
  return withDataDir((folder) => {
    const source = JSON.stringify(pathOf(`src/consensus/raft/${module}.ts`));
    writeFileSync(
      join(folder, 'field.mts'),
      `import ${source}; declare module ${source} { interface ${type} { readonly added?: number } }`,
    );
    const project = {
      extends: pathOf('tsconfig.json'),
      compilerOptions: { rootDir: '/', typeRoots: [pathOf('node_modules/@types')] },
      include: ['field.mts', ...BOTH.map((file) => pathOf(`src/consensus/transport/${file}`))],
    };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
    const words = [pathOf('node_modules/typescript/bin/tsc'), '--project', folder];
    const { stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' });
    return Promise.resolve([...new Set(stdout.match(/[\w-]+\.\w+(?=\(\d+,\d+\): error)/g))]);
  });
}

test('it fails to compile until both encodings have it', async () => {
  assert.equal(await compileWithFieldIn('messages', 'Heartbeat'), BOTH);
  assert.equal(await compileWithFieldIn('messages', 'ReadIndexRequest'), ['link-item-numbers.ts']);
  assert.equal(await compileWithFieldIn('entries', 'EntryRun'), ['flat-frames.ts']);
});

test.run();
