/** The committed calls of the launchers are those of the present table. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { generatedFiles, GO_FILE, NODE_FILE } from '../../src/launchers/generator/files.ts';
import { readProjectFile } from '../support/project/repository.ts';

const test = suite('generated calls');

for (const [path, text] of Object.entries(generatedFiles())) {
  test(`${path} is current`, () => {
    // A formatter has changed the layout.
    const isFormatted = path === GO_FILE || path === NODE_FILE;
    const compared = (code = ''): string => (isFormatted ? code.replace(/\s/g, '').replace(/,(?=[)}])/g, '') : code);
    assert.ok(compared(readProjectFile(path)) === compared(text), 'write it again: npm run generate');
  });
}

test('Go tells a transaction that is open from offset 0 from none', () => {
  assert.match(generatedFiles()[GO_FILE] ?? '', 'LastStable *int64');
});

test.run();
