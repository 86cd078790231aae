/** A thread that searches one defect after the other, by their places in the list. */
import { parentPort } from 'node:worker_threads';
import { must } from '../../src/base/errors/assert.ts';
import { searchDefect } from './defective-core.ts';
import { SEEDED_DEFECTS } from './seeded-defects.ts';

const port = must(parentPort, 'a worker thread');

port.on('message', async ([place, recordedSeed]: [number, number | undefined]) => {
  port.postMessage(await searchDefect(must(SEEDED_DEFECTS[place], 'a defect'), recordedSeed));
});
