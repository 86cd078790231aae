/** Clients and the service while their replica runs an earlier version, as on etcd, and after it is upgraded. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { serviceLimits } from '../../src/service/limits.ts';
import { MachineCalls } from '../../src/service/routes/machine-calls.ts';
import { MachineClients } from '../../src/definitions/client/machine-clients.ts';
import type { StateMachine } from '../../src/consensus/state-machine/state-machine.ts';
import { DEFINED, type DefinedMachine } from '../../src/consensus/state-machine/state-machine.ts';
import { UnknownOutcomes } from '../../src/consensus/client/unknown-outcomes.ts';
import { must } from '../../src/base/errors/assert.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

const test = suite('calls across versions');

const v1 = defineStateMachine({
  name: 'purse',
  state: () => ({ sum: 0 }),
  commands: { pay: (state, amount: number) => (state.sum += amount), tip: (state) => (state.sum += 1) },
  queries: { sum: ({ sum }) => sum, isEmpty: ({ sum }) => sum === 0 },
  args: { pay: { amount: z.number().min(5) } },
});

const v2 = defineStateMachine({
  name: 'purse',
  version: 2,
  previous: v1,
  migrate: ({ sum }) => ({ sum }),
  state: () => ({ sum: 0 }),
  commands: { pay: (state, amount: number) => (state.sum += amount), empty: (state) => (state.sum = 0) },
  queries: { sum: ({ sum }) => sum },
  args: { pay: { amount: z.number().max(50) } },
});

/** A replica with the code of version 2 and a state of version 1. */
function start() {
  const replica: Required<Pick<StateMachine, 'apply' | 'query' | 'restore'>> = v2();
  replica.restore(v1().snapshot());
  const log: Uint8Array[] = [];
  const append = (entry: Uint8Array): unknown => replica.apply(entry, { index: log.push(entry), term: 1 });
  const query = (request: Uint8Array) => Promise.resolve(replica.query(request));
  const propose = (entry: Uint8Array) => Promise.resolve({ result: append(entry), index: log.length });
  const clients = new MachineClients({ query, propose, router: { unknownOutcomes: new UnknownOutcomes() } } as never);
  const runner = { query, client: clients.create.bind(clients) };
  const definition = Reflect.get(replica, DEFINED) as DefinedMachine;
  return {
    log,
    clients,
    client: clients.create(v2),
    /** As by another process, so that no client here learns of it. */
    upgrade: () => append(must(definition.prepareUpgrade(true, 0), 'an upgrade')),
    serve: (readOnly: boolean) => {
      const parts = { options: { readOnly }, limits: serviceLimits, stopping: new AbortController().signal };
      const calls = new MachineCalls({ definition: v2, runner } as never, parts as never);
      const req = { header: () => undefined, query: () => undefined };
      return async (name: string, body = {}) =>
        (await calls.run({ req: { ...req, param: () => name }, var: { body }, signal: () => parts.stopping } as never))
          .result;
    },
  };
}

test('a version without schemas leaves those of the version in force', async () => {
  const lenient = defineStateMachine({
    name: 'purse',
    version: 2,
    previous: v1,
    migrate: ({ sum }) => ({ sum }),
    state: () => ({ sum: 0 }),
    commands: { pay: (state, amount: number) => (state.sum += amount) },
  });
  const { clients, log } = start();
  await rejects(clients.create(lenient).pay(1), /amount is invalid/);
  assert.is(log.length, 0);
});

test('arguments that only the old version takes are refused from the upgrade on', async () => {
  const { client, upgrade } = start();
  assert.is(await client.pay(100), 100);
  upgrade();
  await rejects(client.pay(100), /amount is invalid/);
  assert.is(await client.sum(), 100);
});

test('arguments that only the new version takes are accepted from the upgrade on', async () => {
  const { client, upgrade } = start();
  await rejects(client.pay(1), /amount is invalid/);
  upgrade();
  assert.is(await client.pay(1), 1);
});

test('a new command stays out of the log until the upgrade', async () => {
  const { client, upgrade, log } = start();
  await rejects(client.empty(), { code: 'InvalidArgument' });
  assert.equal(log, []);
  upgrade();
  assert.is(await client.empty(), 0);
});

test('a read-only service runs the queries of every version, and the commands of none', async () => {
  const { serve, upgrade, log } = start();
  const call = serve(true);
  assert.equal([await call('sum'), await call('isEmpty')], [0, true]);
  for (const name of ['tip', 'pay', 'empty']) await rejects(call(name), { code: 'ReadOnly' });
  upgrade();
  await rejects(call('tip', { requestId: 'retry' }), { code: 'ReadOnly' });
  assert.is(log.length, 1);
});

test('a service runs a removed command only until the upgrade', async () => {
  const { serve, upgrade } = start();
  const call = serve(false);
  assert.is(await call('tip'), 1);
  upgrade();
  await rejects(call('tip'), { code: 'CallNotFound' });
});

test.run();
