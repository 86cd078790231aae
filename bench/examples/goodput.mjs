// The goodput of an overloaded state machine: node goodput.mjs --call command --load 2 --warm-up-ms 12000
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startCluster } from 'conclave';
import definition, { HANDLER_MS } from './slow-machine.mjs';

const CAPACITY_PER_SECOND = 1_000 / HANDLER_MS;
const TIMEOUT_MS = 3_000;
/** The rate of the empty commands that accompany queries. */
const EMPTY_PER_SECOND = 10;
/** The errors with which an overload ends a call. Any other error fails the measurement. */
const OVERLOAD_CODES = ['Timeout', 'OutcomeUnknown', 'Overloaded'];

const { values: flags } = parseArgs({
  options: {
    call: { type: 'string', default: 'command' },
    load: { type: 'string', default: '2' },
    'max-pending-calls': { type: 'string' },
    'warm-up-ms': { type: 'string', default: '12000' },
    'run-ms': { type: 'string', default: '8000' },
  },
});

function readNumber(flag, least) {
  const value = Number(flags[flag]);
  if (Number.isFinite(value) && value >= least) return value;
  throw new Error(`--${flag} must be a number of at least ${least}, but got "${flags[flag]}".`);
}

if (!['command', 'query'].includes(flags.call))
  throw new Error(`--call must be command or query, but got "${flags.call}".`);
const offeredPerSecond = readNumber('load', 0.1) * CAPACITY_PER_SECOND;
const warmUpMs = readNumber('warm-up-ms', 0);
const runMs = readNumber('run-ms', 1);
const limit = flags['max-pending-calls'] === undefined ? {} : { maxPendingCalls: readNumber('max-pending-calls', 1) };

/** Makes calls on a fixed schedule, and returns how many results arrived in the measured time. */
async function countResults(call, perSecond) {
  const startedAt = performance.now();
  const elapsedMs = () => performance.now() - startedAt;
  const arrivals = [];
  for (let dueMs = 0; dueMs < warmUpMs + runMs; dueMs += 1_000 / perSecond) {
    await sleep(Math.max(0, dueMs - elapsedMs()));
    arrivals.push(call().then(elapsedMs, ignoreOverload));
  }
  const timesMs = await Promise.all(arrivals);
  return timesMs.filter((timeMs) => timeMs !== null && timeMs >= warmUpMs && timeMs < warmUpMs + runMs).length;
}

function ignoreOverload(error) {
  if (OVERLOAD_CODES.includes(error.code)) return null;
  throw error;
}

const cluster = await startCluster({ stateMachine: new URL('./slow-machine.mjs', import.meta.url), ...limit });
try {
  // The first command opens the client's session.
  await cluster.client(definition).empty();
  const client = cluster.client(definition, { timeoutMs: TIMEOUT_MS });
  const [results] = await Promise.all([
    countResults(() => client[flags.call](), offeredPerSecond),
    flags.call === 'query' && countResults(() => client.empty(), EMPTY_PER_SECOND),
  ]);
  const possible = (Math.min(offeredPerSecond, CAPACITY_PER_SECOND) * runMs) / 1_000;
  console.log(`goodput ${(results / possible).toFixed(2)}: ${results} of ${possible} possible results`);
} finally {
  await cluster.stop();
}
