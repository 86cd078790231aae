/**
 * A process with a replica of the bank. Its clients add unique notes until it is killed, and it reports each
 * acknowledged one with its position. Arguments: its name, and the options as JSON.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { connectStateMachine, type ClusterError, type ConnectOptions } from '../../../src/index.ts';
import bank from '../machines/bank-machine.ts';

const CLIENTS = 8;
const [name = '', options = ''] = process.argv.slice(2);
process.on('disconnect', () => process.exit());

const stateMachine = new URL('../machines/bank-machine.ts', import.meta.url);
const replica = await connectStateMachine({ ...(JSON.parse(options) as ConnectOptions), stateMachine });
let count = 0;

/** The short timeout causes retries by request id while etcd elects a leader. */
async function add(note: string): Promise<number> {
  try {
    return (await replica.client(bank, { requestId: note, timeoutMs: 300 }).note(note)).position;
  } catch (error) {
    const { code, retryable } = error as ClusterError;
    if (code !== 'OutcomeUnknown' && !retryable) throw error;
    return add(note);
  }
}

async function write(): Promise<never> {
  for (;;) {
    const note = `${name}/${(count += 1)}`;
    process.send?.([note, await add(note)]);
    // Leaves CPU time for the processes that are starting.
    await delay(20);
  }
}

await Promise.all(Array.from({ length: CLIENTS }, write));
