/** `main.js service|test PLAN FOLDER` is one of the two programs of a plan. The test prints each state that it sees. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Partitioners } from 'kafkajs';
import { pause } from '../../../support/runtime/pause.ts';
import { GROUP, ORDERS, type ProgramPlan } from './plan.ts';
import { connect, startService } from './service.ts';

export interface State {
  readonly results: readonly string[];
  /** The orders whose offsets the group has committed. */
  readonly committed: readonly string[];
}

const POLL_INTERVAL_MS = 100;
/** The time for a service that has committed first to save its results. */
const SAVING_MS = 1_500;

const [role, json = '', folder = ''] = process.argv.slice(2);
const plan = JSON.parse(json) as ProgramPlan;
const database = join(folder, 'database');
const kafka = connect('checker');
const admin = kafka.admin();
const messages = ORDERS.map((value, at) => {
  const partition = at % plan.partitions;
  return { key: `k${partition}`, value, partition };
});

async function callTopic(topic: string, body?: object): Promise<unknown> {
  const posting = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${process.env['CONCLAVE_URL']}/v1/topics/${topic}/messages`, body && posting);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

async function sendOrders(): Promise<unknown> {
  if (!plan.hasProducer) return callTopic('orders', { messages });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  return producer.send({ topic: 'orders', messages });
}

async function readResults(): Promise<string[]> {
  if (plan.output === 'database') return readFileSync(database, 'utf8').split('\n').slice(0, -1);
  const bills = (await callTopic('bills')) as { value: string }[];
  return bills.map(({ value }) => value);
}

/** The offsets are read first, so that a service that saves before it commits never seems to have lost a result. */
async function readState(): Promise<State> {
  const [orders] = await admin.fetchOffsets({ groupId: GROUP, topics: ['orders'] });
  const offsetOf = (at: number): number =>
    Number(orders?.partitions.find(({ partition }) => partition === at % plan.partitions)?.offset);
  const committed = ORDERS.filter((_, at) => Math.floor(at / plan.partitions) < offsetOf(at));
  return { committed, results: await readResults() };
}

async function waitForResults(patienceMs: number): Promise<State> {
  for (let printed = '', changedAt = Date.now(); ;) {
    const state = await readState();
    if (JSON.stringify(state) !== printed) {
      console.log(`state ${(printed = JSON.stringify(state))}`);
      changedAt = Date.now();
    }
    const isCommitted = state.committed.length === ORDERS.length;
    if (isCommitted && isComplete(state)) return state;
    if (Date.now() - changedAt > (isCommitted ? SAVING_MS : patienceMs)) return state;
    await pause(POLL_INTERVAL_MS);
  }
}

function isComplete({ results }: State): boolean {
  return ORDERS.every((order) => results.includes(order));
}

async function runTest(): Promise<boolean> {
  // The first two runs are quiet, and must pass on a machine of any speed.
  appendFileSync(join(folder, 'runs'), '.');
  const hasFault = readFileSync(join(folder, 'runs')).length > 2;
  writeFileSync(database, '');
  if (!plan.isStarted) await startService(plan, database);
  await sendOrders();
  const state = await waitForResults((hasFault ? plan.patienceMs : null) ?? Infinity);
  if (plan.test === 'lax') return state.results.length > 0;
  const isFinished = isComplete(state) && state.committed.length === ORDERS.length;
  return isFinished && (plan.test === 'complete' || state.results.length === ORDERS.length);
}

if (role === 'service') await startService(plan, database);
else {
  const hasPassed = await runTest();
  console.log(hasPassed ? 'the test has passed' : 'the test has failed');
  process.exit(hasPassed ? 0 : 1);
}
