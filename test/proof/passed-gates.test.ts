/** What `npm run proof -- --resume` may skip, and that no marked file is left out of the proof. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { findTestFiles } from '../test-files.ts';
import type { Size } from './gate.ts';
import { digestOfCode, PassedGates } from './passed-gates.ts';
import { markedFiles } from './run-tests.ts';

const test = suite('a proof that goes on');
const row = (passed: boolean) => ({ gate: 'G1', goal: '', reached: '', anchor: '', passed });

test('only a gate that has passed on the same code is skipped', () =>
  withDataDir(async (root) => {
    for (const folder of ['src', 'actors', 'bench', 'test']) mkdirSync(join(root, folder));
    for (const file of ['package-lock.json', 'src/a.ts']) writeFileSync(join(root, file), '1');
    const open = (size: Size = 'full') => new PassedGates(join(root, 'kept/proof.json'), digestOfCode(root, size));
    open().note('soak', [row(true)]);
    open().note('swarm', [row(true), row(false)]);
    writeFileSync(join(root, 'src/README.md'), 'A page.');
    assert.equal(
      ['soak', 'swarm', 'lives'].map((gate) => open().rowsOf(gate)),
      [[row(true)], undefined, undefined],
    );
    assert.is(open('quick').rowsOf('soak'), undefined);
    writeFileSync(join(root, 'src/a.ts'), '2');
    assert.is(open().rowsOf('soak'), undefined);
  }));

test('each marked file belongs to one gate', () => {
  const inGates = (['windows', 'clients', 'packages', 'etcd', 'marked'] as const).flatMap((gate) =>
    markedFiles(gate, 'full'),
  );
  assert.equal(
    inGates.sort(),
    findTestFiles().flatMap(({ path, isProof, hasFullForm }) => (isProof || hasFullForm ? [path] : [])),
  );
});

test.run();
