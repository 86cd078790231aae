/**
 * All nodes, and the whole process, are killed under load, and acknowledged writes survive. This suite does it a few
 * times; the storage gate of the proof does it many times, and also kills single nodes in cycles.
 * @long It kills clusters under load, again and again.
 */
import { suite } from 'uvu';
import { isInFull } from '../../support/in-full.ts';
import { killAllInMemory, killAllUnderLoad } from './all-killed.ts';
import { killProcessUnderLoad } from './process-killed.ts';

const test = suite('killed');

for (const nodes of isInFull ? [1, 3, 5] : [3]) {
  test(`all of ${nodes} nodes killed at once: nothing acknowledged is missing`, async () => {
    await killAllUnderLoad(nodes, 2);
  });
}

for (const nodes of isInFull ? [1, 3] : [3]) {
  test(`all of ${nodes} nodes in memory killed at once: nothing acknowledged is missing`, async () => {
    await killAllInMemory(nodes, 2);
  });
}

test('the process killed from outside: nothing acknowledged is missing, and the last one ends cleanly', async () => {
  await killProcessUnderLoad(isInFull ? 4 : 2);
});

test.run();
