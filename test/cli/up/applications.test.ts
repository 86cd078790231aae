/**
 * The flags and variables of `up` for applications, and the calls of a replica that an upgrade ends.
 * @long It starts etcd and several processes.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { connectStateMachine } from '../../../src/index.ts';
import { printed } from '../../support/cli/command.ts';
import { withUp } from '../../support/cli/up.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';
import { v1 } from '../../support/machines/till.ts';

const test = suite('up for applications');
const withEtcd = onEtcd(test, 'the calls of an outdated replica', { size: 1 });
const bank = fileURLToPath(new URL('../../support/machines/bank-machine.ts', import.meta.url));

test('the variables give an application its token and its host names', () =>
  withUp(
    ['--nodes=1', '--state-machine', bank, '--max-call-bytes=100'],
    async (up) => {
      const statuses: number[] = [];
      for (const Host of ['bank.default.svc:7400', 'bank.example', 'other.bank.example']) {
        const headers = {
          Host,
          Authorization: 'Bearer caller',
          'Idempotency-Key': 'once',
          'Conclave-Timeout-Ms': 25_000,
        };
        statuses.push((await ask(up, 'POST /v1/calls/deposit', { headers, body: { args: ['ann', 5] } })).status);
      }
      assert.equal(statuses, [200, 200, 403]);
      const large = { headers: { Authorization: 'Bearer caller' }, body: '{}'.padEnd(101) };
      assert.is((await ask(up, 'POST /v1/calls/deposit', large)).status, 413);
      assert.is(await printed('call', 'balance', 'ann', '--token=caller', '--url', up.url), '5\n');
    },
    {
      CONCLAVE_TOKEN: 'operator',
      CONCLAVE_CALL_TOKEN: 'caller',
      CONCLAVE_ALLOW_HOST: 'bank.default.svc, Bank.Example',
    },
  ));

test('flags that would not do what they say are refused', () => {
  const lines = [
    ['--call-token=a', /requires --token/],
    ['--call-token=a --token=a', /must differ/],
    ['--call-token= --token=a', /is empty/],
    ['--allow-host=*.example', /wildcard/],
    ['--allow-host=bank.example:80', /port/],
    ['--allow-host=localhost,bank.example', /--allow-host bank.example, so --token is required/],
    ['--allow-host=127.0.0.1.example', /--token is required/],
    ['--max-call-bytes=100', /requires --state-machine/],
    ['--max-call-bytes=1048577', /from 1 to 1048576/],
    ['--check --exit-when-unready=1s', /--check/],
  ] as const;
  for (const [flags, message] of lines)
    assert.throws(
      () => parseCommandLine(['up', ...flags.split(' ')], { stdout: () => undefined, columns: 80 }),
      message,
      flags,
    );
});

test('loopback names need no token', () => {
  const output = { stdout: () => undefined, columns: 80 };
  assert.not.throws(() => parseCommandLine(['up', '--allow-host=LocalHost,127.0.0.2,[::1]'], output));
});

withEtcd('a retry at a replica that an upgrade has ended gets 503', async ({ endpoints }) => {
  const connect = (version: string): ReturnType<typeof connectStateMachine> => {
    const stateMachine = new URL(`../../support/machines/versioned-till-machine.ts?${version}`, import.meta.url);
    return connectStateMachine({ engine: 'etcd', endpoints, prefix: '/till', stateMachine, proposalTimeoutMs: 60_000 });
  };
  const older = await connect('v1');
  const newer = await connect('v2');
  await withService({ name: 'till', definition: v1, runner: older }, {}, async (service) => {
    const body = { requestId: 'tip' };
    assert.is((await ask(service, 'POST /v1/calls/tip', { body })).status, 200);
    await newer.upgrade();
    await older.ended;
    const retry = await ask(service, 'POST /v1/calls/tip', { body });
    assert.equal([retry.status, codeIn(retry)], [503, 'UnsupportedVersion']);
  }).finally(() => Promise.all([older.close(), newer.close()]));
});

test.run();
