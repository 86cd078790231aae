/**
 * A process that does what a test file does first: it imports Conclave, starts a cluster and sends one message. It
 * prints what that took as JSON. `fresh-start.ts` starts it; it is not a benchmark itself.
 */
import type * as Library from '../../src/index.ts';

export interface Started {
  readonly totalMs: number;
  /** The process's resident memory at the acknowledgement, or 0 if the platform does not report it. */
  readonly residentBytes: number;
}

/** A thread that loads nothing, reports that it runs, and then waits. */
const BARE_THREAD = `const { parentPort } = require('node:worker_threads');
parentPort.on('message', () => {}).postMessage(null);`;

/** `library`: a URL, or `bare` for as many threads without Conclave. `size`: the number of nodes, and of brokers. */
const [library = '', size = '', stayMs = '0'] = process.argv.slice(2);
const nodes = Number(size);

async function startBareThreads(): Promise<void> {
  const { Worker } = await import('node:worker_threads');
  const links = (nodes * (nodes - 1)) / 2;
  const start = (): Promise<unknown> =>
    new Promise((resolve) => new Worker(BARE_THREAD, { eval: true }).once('message', resolve));
  await Promise.all(Array.from({ length: 3 * nodes + links }, start));
}

async function sendOneMessage(): Promise<void> {
  const { startCluster } = (await import(library)) as typeof Library;
  const cluster = await startCluster({ nodes, brokers: nodes });
  await cluster.topic('first').send({ value: 'first' });
}

const startedAtMs = Number(process.hrtime.bigint()) / 1e6;
await (library === 'bare' ? startBareThreads() : sendOneMessage());
const totalMs = Number(process.hrtime.bigint()) / 1e6 - startedAtMs;
const started: Started = { totalMs, residentBytes: process.memoryUsage.rss() };
setTimeout(() => process.stdout.write(JSON.stringify(started), () => process.exit()), Number(stayMs));
