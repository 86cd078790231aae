/** One thread of the simulation command: receives a seed and returns its result. */
import { parentPort } from 'node:worker_threads';
import { must } from '../../base/errors/assert.ts';
import { simulateSeed } from '../seed.ts';
import type { SeedRequest } from './threads.ts';

const port = must(parentPort, 'a thread');
port.on('message', ({ seed, nodes }: SeedRequest) => {
  port.postMessage(simulateSeed(nodes === null ? { seed } : { seed, nodes }));
});
