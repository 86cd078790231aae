/** The service of a user's state machine: its calls, its log and its state, and the routes that do not apply. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, LogEntry } from '../../../src/index.ts';
import { OPERATIONS } from '../../../src/service/api/operations.ts';
import type { ActorRow } from '../../../src/service/results/actors.ts';
import type { ServedMachine } from '../../../src/service/served.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import type { StatePage } from '../../../src/definitions/state-pages.ts';
import bank from '../../support/machines/bank-machine.ts';
import { startTestCluster, withCluster } from '../../support/clusters.ts';
import { ask, codeIn, servableOf, withService, type Answer } from '../../support/service/service.ts';

const test = suite('service: a state machine');

let cluster: Cluster;
let machine: ServedMachine;
let service: Service;

test.before(async () => {
  const stateMachine = new URL('../../support/machines/bank-machine.ts', import.meta.url);
  cluster = await startTestCluster({ nodes: 3, stateMachine, proposalTimeoutMs: 60_000 });
  machine = { name: 'bank', definition: bank, runner: cluster };
  service = await startService(servableOf(machine), {
    host: '127.0.0.1',
    port: 0,
    token: null,
    readOnly: false,
    version: '1.2.3',
  });
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

const call = (name: string, body?: unknown): Promise<Answer> => ask(service, `POST /v1/calls/${name}`, { body });
const lastIndex = async (): Promise<number> => (await (await cluster.waitForLeader()).status()).lastLogIndex;

test('it lists the calls, and a request id has one effect across a killed leader', async () => {
  assert.equal((await ask(service, 'GET /v1/calls')).body, {
    name: 'bank',
    version: 1,
    commands: ['deposit', 'withdraw', 'note'],
    queries: ['balance', 'notes'],
  });
  const body = { args: ['ann', 5], requestId: 'first' };
  assert.equal((await call('deposit', body)).body, { result: 5 });
  const leader = await cluster.waitForLeader();
  await leader.kill();
  assert.equal((await call('deposit', body)).body, { result: 5 });
  const actors = (await ask(service, 'GET /v1/actors')).body as ActorRow[];
  await leader.restart();
  assert.equal((await call('withdraw', { args: ['ann', 1] })).body, { result: null });
  assert.equal((await call('balance', { args: ['ann'] })).body, { result: 4 });
  assert.is((await call('deposit', { ...body, args: ['ann', 6] })).status, 400);
  const stopped = actors.filter(({ state }) => state === 'stopped').map(({ kind, id }) => `${kind} ${id}`);
  assert.equal(stopped, [`node ${leader.id}`, `store ${leader.id}`]);
  assert.equal(
    actors.filter(({ kind }) => kind === 'link').map(({ id }) => id),
    ['1-2', '1-3', '2-3'],
  );
});

test('a query needs a majority, unless it asks for a local read', async () => {
  await call('notes');
  await cluster.partition([[1], [2], [3]]);
  try {
    const headers = { 'Conclave-Timeout-Ms': 500 };
    const unconfirmed = await ask(service, 'POST /v1/calls/notes', { headers });
    assert.ok([503, 504].includes(unconfirmed.status), unconfirmed.text);
    assert.is((await call('notes?consistency=local')).status, 200);
  } finally {
    await cluster.heal();
  }
});

test('a throw gives its message, its fields and its line', async () => {
  const { status, body } = await call('withdraw', { args: ['nobody', 1] });
  const { code, message, details } = (body as { error: Error & { code: string; details: Record<string, object> } })
    .error;
  assert.equal([status, code, message], [422, 'CallFailed', 'nobody has too little']);
  assert.match(JSON.stringify(details['thrown']), /"code":"OVERDRAWN"/);
  assert.match(JSON.stringify(details['at']), /withdraw \(.*bank-machine\.[jt]s:\d+/);
  assert.is(codeIn(await call('balance', { args: ['nobody'] })), 'CallFailed');
});

test('unknown names, unsafe integers and malformed arguments never reach the log', async () => {
  const before = await lastIndex();
  for (const name of ['depost', 'constructor', '__proto__', 'toString', 'then', '0'])
    assert.is(codeIn(await call(name)), 'CallNotFound', name);
  const bodies = [
    '{"args":["ann",9007199254740993]}',
    '{"args":[{"ids":[-1e999]}]}',
    '{"args":[{"__proto__":1}]}',
    `{"args":[${'['.repeat(100_000)}${']'.repeat(100_000)}]}`,
    `{"args":[${'0,'.repeat(200_000)}0]}`,
    '{"args":"ann"}',
    '{"arguments":[]}',
    '{"requestId":7}',
  ];
  for (const body of bodies) assert.is(codeIn(await call('note', body)), 'InvalidArgument', body.slice(0, 40));
  assert.is(await lastIndex(), before);
});

test('results and dumps are JSON, and the log and the state are readable', async () => {
  const value = {
    map: new Map([[{ id: 1 }, new Set([2n ** 64n])]]),
    others: [new Date(0), Buffer.from('hi'), Number.NaN, undefined],
    absent: undefined,
  };
  await cluster.client(bank).note(value);
  const json = {
    map: [[{ id: 1 }, ['18446744073709551616']]],
    others: ['1970-01-01T00:00:00.000Z', 'aGk=', 'NaN', null],
  };
  assert.equal((await call('notes')).body, { result: [json] });
  await call('deposit', { args: ['bob', 7] });
  const leader = await cluster.waitForLeader();
  const dump = await leader.dump();
  assert.equal((dump.value as { notes: unknown[] }).notes, [value]);
  assert.match(String(dump.state), /^[\da-f]+$/);
  assert.equal(Object.keys(JSON.parse(JSON.stringify(dump)) as object), ['appliedIndex', 'stateHash', 'state']);
  assert.not.ok('value' in (await leader.dump({ state: false })));
  assert.equal(((await ask(service, `GET /v1/nodes/${leader.id}/dump`)).body as { value: { notes: [] } }).value.notes, [
    json,
  ]);
  const logs = (await ask(service, 'GET /v1/log?limit=1')).body as { node: number; entries: LogEntry[] }[];
  assert.is(logs.find(({ node }) => node === leader.id)?.entries[0]?.call, "deposit('bob', 7)");
  const page = (await ask(service, `GET /v1/state?path=["balances"]&key=bob&node=${leader.id}`)).body as StatePage;
  assert.equal(page, { total: 1, rows: [{ step: 'bob', key: "'bob'", text: '7', kind: 'value' }] });
  for (const query of ['path=balances', 'path=[null]', 'path=[{"at":-1}]', 'limit=0', 'limit=201'])
    assert.is((await ask(service, `GET /v1/state?${query}`)).status, 400, query);
});

test('read-only allows queries, and nothing else', async () => {
  await call('deposit', { args: ['eve', 1] });
  await withService(machine, { readOnly: true }, async (readOnly) => {
    const body = { args: ['eve', 1] };
    assert.equal((await ask(readOnly, 'POST /v1/calls/balance', { body })).body, { result: 1 });
    for (const path of ['calls/deposit', 'nodes/1/kill'])
      assert.is(codeIn(await ask(readOnly, `POST /v1/${path}`, { body })), 'ReadOnly', path);
  });
});

test("Kafka's routes say why they do not apply, and the others work", async () => {
  const working =
    /^\w+ \/(livez|readyz|metrics|v1\/(openapi|health|status|actors|events|loans|faults|calls|call-disturbances|chaos|state|verify|upgrade|snapshot|nodes|log|links|partition\b|heal))/;
  for (const route of [...OPERATIONS.keys(), 'GET /v1/events?include=metadata'].filter(
    (each) => !working.test(each) || each.includes('?'),
  )) {
    const answer = await ask(service, route.replace(/:\w+/g, '1'));
    assert.equal([answer.status, codeIn(answer)], [409, 'OtherStateMachine'], `${route} is not listed as working`);
  }
  for (const path of ['readyz', 'metrics', 'v1/health', 'v1/status', 'v1/faults', 'v1/links'])
    assert.is((await ask(service, `GET /${path}`)).status, 200, path);
  assert.is((await ask(service, 'POST /v1/heal')).status, 200);
});

test('a state machine with bytes has no calls, and neither has the metadata', async () => {
  await withService({ ...machine, definition: null }, {}, async (withBytes) => {
    assert.match((await ask(withBytes, 'POST /v1/calls/deposit')).text, 'works with bytes');
  });
  await withCluster('metadata', { nodes: 1 }, (metadata) =>
    withService(metadata, {}, async (own) => assert.match((await ask(own, 'GET /v1/calls')).text, '--state-machine')),
  );
});

test.run();
