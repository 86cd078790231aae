/** The module of a user's load. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { importLoads } from '../../bench/harness/load-module.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('bench: the module of a load');

test('it may be TypeScript that Node cannot load itself', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'load.mts');
    writeFileSync(file, 'enum Size { one = 1 }\nexport const operation = (): number => Size.one;');
    assert.equal(
      (await importLoads(file)).map(({ name }) => name),
      ['load'],
    );
  }));

test.run();
