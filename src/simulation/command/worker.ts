/** One thread of the simulation command: receives a seed and returns its result. */
import { parentPort } from 'node:worker_threads';
import { must } from '../../base/errors/assert.js';
import { simulateSeed } from '../seed.js';
import type { SeedRequest } from './threads.js';

const port = must(parentPort, 'a thread');
port.on('message', ({ seed, nodes }: SeedRequest) => {
  port.postMessage(simulateSeed(nodes === null ? { seed } : { seed, nodes }));
});
