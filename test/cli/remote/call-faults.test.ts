/**
 * `conclave chaos` and `conclave disturb-calls`, and their routes.
 * @long Each test starts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { serve } from '../../../src/service/serve.ts';
import { startCommand } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('chaos and disturb-calls');

const stateMachine = new URL('../../support/machines/bank-machine.ts', import.meta.url);
const BANK = { nodes: 3, electionTimeoutMs: 100, proposalTimeoutMs: 60_000, stateMachine };
const faultsAt = async (url: string) => (await ask({ url }, 'GET /v1/faults')).text;
const optionsIn = (cluster: Cluster) => cluster.callDisturbances().map(({ fault }) => fault);

test('chaos prints each fault, is listed with its seed, and ends them all at Ctrl-C', () =>
  withCluster('interrupted', BANK, async (cluster) => {
    const { url } = await serve(cluster);
    const chaos = startCommand(['chaos', '--seed', '47', '--faults', 'pause,calls', '--url', url]);
    await chaos.waitForOutput('two faults', (stdout) => stdout.match(/pause +node \d/g)?.length === 2);
    assert.match(await faultsAt(url), /"chaos with seed 47[^}]*"remedy":"end"/);
    const second = await runInProcess(['chaos', '--url', url]);
    assert.match(second.stderr, 'already running. End it first, with conclave chaos --end');
    chaos.child.kill('SIGINT');
    assert.match((await chaos.ended).stdout, /chaos +ended\n$/);
    assert.is(await faultsAt(url), '[]');
  }));

test('the service keeps the time of a chaos, and ends its faults when it closes', () =>
  withCluster('timed', BANK, async (cluster) => {
    const service = await serve(cluster);
    const { url } = service;
    assert.match(await printedInProcess('chaos', '--for', '300ms', '--url', url), /--seed \d+[^]*chaos +ended/);
    assert.is((await ask(service, 'POST /v1/chaos', { body: { faults: ['calls'], durationMs: 50 } })).status, 201);
    await eventually(async () => (await faultsAt(url)) === '[]', 'the end of the chaos');
    await cluster.chaos({ faults: ['calls'] });
    assert.is(await printedInProcess('chaos', '--end', '--url', url), 'chaos ended\n');
    for (const route of ['chaos', 'call-disturbances'])
      assert.is((await ask(service, `POST /v1/${route}`)).status, 201);
    await service.close();
    assert.equal(optionsIn(cluster), []);
  }));

test('a chaos says what it waits for, and fails if its time ends before it has struck', () =>
  withCluster('waiting', BANK, async (cluster) => {
    const { url } = await serve(cluster);
    await cluster.node(3).kill();
    const { exitCode, stdout, stderr } = await runInProcess(['chaos', '--for', '500ms', '--url', url]);
    assert.is(stdout.match(/waits for a healthy cluster: .*node 3/g)?.length, 1);
    assert.match(`${exitCode} ${stderr}`, /^1 .*struck no node or link/);
    assert.is((await runInProcess(['chaos', '--for', '50ms', '--faults', 'calls', '--url', url])).exitCode, 0);
    const ended = runInProcess(['chaos', '--for', '1h', '--url', url]);
    await eventually(async () => (await faultsAt(url)).includes('chaos'), 'the chaos');
    await printedInProcess('chaos', '--end', '--url', url);
    assert.is((await ended).exitCode, 0);
  }));

test('a closed pipe ends a chaos', () =>
  withCluster('piped', BANK, async (cluster) => {
    const { url } = await serve(cluster);
    const chaos = startCommand(['chaos', '--faults', 'pause', '--url', url]);
    await chaos.waitForOutput('the first line', (stdout) => stdout.includes('begun'));
    chaos.child.stdout?.destroy();
    assert.is((await chaos.ended).exitCode, 141);
    assert.is(await faultsAt(url), '[]');
  }));

test('too few nodes get no advice to disturb calls where there are none', () =>
  withCluster('two', { nodes: 2 }, (cluster) =>
    withService(cluster, {}, async ({ url }) =>
      assert.match((await runInProcess(['chaos', '--url', url])).stderr, /Start more nodes\.\n$/),
    ),
  ));

test('disturb-calls passes each flag on', () =>
  withCluster('flags', { ...BANK, nodes: 1 }, async (cluster) => {
    const { url } = await serve(cluster);
    for (const flags of [
      'deposit note --late --skip 2 --count all',
      '--error OutcomeUnknown --no-after-effect --delay 2s --rate 10%',
      '--after-effect',
    ])
      await printedInProcess('disturb-calls', ...flags.split(' '), '--url', url);
    assert.equal(optionsIn(cluster), [
      { calls: ['deposit', 'note'], afterEffect: 'late', skip: 2, count: Infinity },
      { error: 'OutcomeUnknown', delayMs: 2_000, afterEffect: false, rate: 0.1 },
      { afterEffect: true },
    ]);
    await printedInProcess('disturb-calls', '--end', '--url', url);
    assert.equal(optionsIn(cluster), []);
    assert.match((await runInProcess(['chaos', '--url', url])).stderr, 'or pass --faults calls');
  }));

test('disturb-calls prints what has begun, and its --end spares the calls of a chaos', () =>
  withCluster('spared', { ...BANK, nodes: 1 }, async (cluster) => {
    const { url } = await serve(cluster);
    await cluster.chaos({ faults: ['calls'] });
    const printed = await printedInProcess('disturb-calls', 'deposit', '--delay', '500', '--url', url);
    await printedInProcess('disturb-calls', '--end', '--url', url);
    assert.equal(optionsIn(cluster), [{ rate: 0.1 }]);
    assert.is(printed, 'disturbance 2 begun: calls of deposit wait 500000 ms (1 left)\n');
  }));

test('a chaos whose fault of calls was ended by its id is no longer listed with it', () =>
  withCluster('ended by id', { ...BANK, nodes: 1 }, async (cluster) => {
    const { url } = await serve(cluster);
    await cluster.chaos({ faults: ['calls'] });
    await ask({ url }, 'DELETE /v1/call-disturbances/1');
    assert.match(await faultsAt(url), 'causes faults: none');
  }));

test('the id of a chaos does not end the chaos of a later cluster', async () => {
  let path: string | undefined;
  for (const name of ['earlier', 'later'])
    await withCluster(name, { ...BANK, nodes: 1 }, async (cluster) => {
      const service = await serve(cluster);
      const { text } = await ask(service, 'POST /v1/chaos', { body: { faults: ['calls'] } });
      if (path !== undefined) {
        await ask(service, `DELETE ${path}`);
        assert.match(await faultsAt(service.url), 'chaos with seed');
        assert.match((await ask(service, `GET ${path}`)).text, '"hasEnded":true');
      }
      path = `/v1/chaos/${(JSON.parse(text) as { id: number }).id}`;
    });
});

test("both need the operators' token and a service that may change, and faults of calls need calls", async () => {
  await withCluster('guarded', BANK, async (cluster) => {
    const guarded = await serve(cluster, { token: 'all', callToken: 'calls' });
    const readOnly = await serve(cluster, { readOnly: true });
    for (const route of ['POST /v1/chaos', 'POST /v1/call-disturbances', 'DELETE /v1/chaos/1'])
      for (const service of [guarded, readOnly])
        assert.is((await ask(service, route, { headers: { Authorization: 'Bearer calls' } })).status, 403);
  });
  await withCluster('metadata', { nodes: 1 }, (cluster) =>
    withService(cluster, {}, async ({ url }) => {
      for (const words of [['disturb-calls'], ['chaos', '--faults', 'calls']])
        assert.match((await runInProcess([...words, '--url', url])).stderr, 'with --state-machine');
    }),
  );
});

test.run();
