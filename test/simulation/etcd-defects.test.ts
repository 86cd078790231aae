/**
 * The simulations of etcd find defects that are planted into a copy of the code. The proof plants the others.
 * @long It copies the code for each defect.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { searchDefect } from './defective-core.ts';
import { SEEDED_DEFECTS } from './seeded-defects.ts';
import { resultsInTable } from './seeded-table.ts';

const test = suite('the simulations of etcd');

const results = resultsInTable();
for (const [place, defect] of SEEDED_DEFECTS.entries()) {
  const isOfReplicas = defect.detector === 'etcd snapshots' || defect.detector === 'etcd divergence';
  if (!isOfReplicas && defect.file !== 'etcd/log/read-barrier') continue;
  test(`it finds the planted defect: ${defect.name}`, async () => {
    assert.ok(await searchDefect(defect, results[place]?.seeds));
  });
}

test.run();
