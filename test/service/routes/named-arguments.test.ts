/** Arguments by name, also across an upgrade on either engine. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, type ConnectedStateMachine } from '../../../src/index.ts';
import { describeChangedArguments, findMovedArguments } from '../../../src/service/requests/named-arguments.ts';
import type { Service } from '../../../src/service/service.ts';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';
import { withCluster } from '../../support/clusters.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import { seats, seats2, SEATS_MODULE } from '../../support/machines/seats-machine.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('service: arguments by name');
const withEtcd = onEtcd(test, 'arguments by name on etcd', { size: 1 });
const V1 = { stateMachine: SEATS_MODULE, proposalTimeoutMs: 60_000 };
const V2 = { ...V1, stateMachine: new URL('?v2', SEATS_MODULE) };

/** The result, or the status with the error as JSON. */
async function call(service: Service, name: string, args: unknown, requestId?: string): Promise<string> {
  const { status, body, text } = await ask(service, `POST /v1/calls/${name}`, { body: { args, requestId } });
  return status === 200 ? (body as { result: string }).result : `${status} ${text}`;
}

async function beforeUpgrade(service: Service): Promise<void> {
  assert.is(await call(service, 'hold', { limit: 2, show: 's' }, 'skips'), '1: s,undefined,2');
  assert.is(await call(service, 'hold', ['s'], 'array'), '2: s');
  assert.is(await call(service, 'sell', { seat: 'A1' }, 'removed'), '3: A1');
  assert.is(await call(service, 'swap', { show: 's' }), '4: s');
  assert.match(await call(service, 'hold', { show: 's', buyer: 'ann' }), /^400 .*Unknown argument.*"buyer"/);
  assert.not.match((await ask(service, 'GET /v1/calls/openapi.json')).text, 'buyer');
}

async function afterUpgrade(service: Service): Promise<void> {
  assert.is(await call(service, 'hold', { show: 's', limit: 2 }, 'skips'), '1: s,undefined,2');
  assert.is(await call(service, 'hold', { show: 's' }, 'array'), '2: s');
  for (const args of [['A1'], { seat: 'A1' }]) assert.is(await call(service, 'sell', args, 'removed'), '3: A1');
  assert.is(await call(service, 'hold', { show: 's', buyer: 'ann' }), '5: s,undefined,undefined,ann');
  assert.is(await call(service, 'swap', { to: 'a' }), '6: undefined,a');
  assert.match((await ask(service, 'GET /v1/calls/openapi.json')).text, /buyer.*call_swap\.args/);
}

test('wrong names and values are refused, and inherited properties are no arguments', () =>
  withCluster('seats', { nodes: 1, ...V1 }, (runner) =>
    withService({ name: 'seats', definition: seats, runner }, {}, async (service) => {
      assert.is(await call(service, 'sell', {}, 'id'), '1: ');
      const refusals: [name: string, args: unknown, expected: string][] = [
        ['hold', { limit: 2 }, 'show is missing'],
        ['hold', { show: 's', row: null }, 'row is invalid'],
        ['hold', { show: 's', limit: 2 ** 60 }, 'no safe integer'],
        ['hold', JSON.parse('{"__proto__":{"show":"s"}}'), '"argument":"__proto__"'],
        ['hold', 's', 'must be an array'],
        ['settle', { secret: 's' }, 'declares no args'],
        ['sell', { seat: 'A1' }, '"reason":"reusedRequestId"'],
      ];
      for (const [name, args, expected] of refusals)
        assert.match(await call(service, name, args, 'id'), new RegExp(`^400 .*${expected}`));
    }),
  ));

test('a retry may use either form after an upgrade', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-named-'));
  const dataDir = temporary.path;
  await withCluster('version 1', { nodes: 1, dataDir, ...V1 }, (runner) =>
    withService({ name: 'seats', definition: seats, runner }, {}, beforeUpgrade),
  );
  await withCluster('version 2', { nodes: 1, dataDir, ...V2 }, (runner) =>
    withService({ name: 'seats', definition: seats2, runner }, {}, afterUpgrade),
  );
});

withEtcd('the version in force orders the names until the upgrade', async ({ endpoints }) => {
  const connect = (options: typeof V1): Promise<ConnectedStateMachine> =>
    connectStateMachine({ engine: 'etcd', endpoints, prefix: '/seats', ...options });
  const older = await connect(V1);
  const runner = await connect(V2);
  await withService({ name: 'seats', definition: seats2, runner }, {}, async (service) => {
    await beforeUpgrade(service);
    for (const args of [{ to: 'a' }, { show: 's', fee: 'a' }])
      assert.match(await call(service, 'swap', args, 'id'), /^400 .*another position.*may have taken effect/);
    assert.match((await ask(service, 'GET /v1/calls/openapi.json')).text, /call_swap.*prefixItems/);
    await runner.upgrade();
    await afterUpgrade(service);
  }).finally(() => Promise.all([older.close(), runner.close()]));
});

test('a name that a later version drops or moves is refused until the upgrade, and a start names those', () => {
  assert.equal(findMovedArguments(seats2, seats, 'note'), ['author', 'payload']);
  const listed = (version: number) =>
    describeChangedArguments(seats2, version).map((warning) => warning.match(/(?<=")\w+/g));
  const dropped = ['fee', 'author', 'payload'];
  assert.equal(
    [listed(1), listed(2), describeChangedArguments(seats, 1)],
    [[['from', 'to', ...dropped], dropped, ['from', 'to']], [dropped, ['from', 'to']], []],
  );
  const third = defineStateMachine({ ...seats2, queries: {}, version: 3, previous: seats2 });
  assert.equal(describeChangedArguments(third, 3).length, 2, 'a folder may have skipped version 2');
});

test.run();
