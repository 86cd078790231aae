/** The committed calls of the launchers are those of the present table. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { generatedFiles, GO_FILE } from '../../src/launchers/generator/files.js';
import { readProjectFile } from '../support/repository.js';

const test = suite('generated calls');

for (const [path, text] of Object.entries(generatedFiles())) {
  test(`${path} is current`, () => {
    // gofmt has changed the layout.
    const compared = (code = ''): string => (path === GO_FILE ? code.replace(/\s/g, '') : code);
    assert.ok(compared(readProjectFile(path)) === compared(text), 'write it again: npm run generate');
  });
}

test.run();
