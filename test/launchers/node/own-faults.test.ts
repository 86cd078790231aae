/**
 * A test's faults of calls, typed clients and services stay in that test.
 * @long Each test starts clusters.
 */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Fixture } from '../../../src/launchers/node/fixture.ts';
import type { StartingMachineCluster } from '../../../src/launchers/node/clusters/machine-cluster.ts';
import { serve } from '../../../src/service/serve.ts';
import { asOneTest, runAsTest, withTestStore, type StoreFixture } from '../../support/fixtures.ts';
import bank from '../../support/machines/bank-machine.ts';

const test = suite('what belongs to one test');

const BANK = { nodes: 1, stateMachine: new URL('../../support/machines/bank-machine.ts', import.meta.url) };

async function withBank(use: (fixture: StoreFixture) => Promise<void>, options = {}): Promise<void> {
  const fixture = new Fixture<StartingMachineCluster>({ ...BANK, ...options }, () => undefined);
  await use(fixture).finally(() => fixture.stop());
}

test('a counted fault that has hit nothing fails its test, at its line', () =>
  rejects(
    asOneTest(BANK, async (cluster) => {
      await cluster.disturbCalls({ calls: 'withdraw', afterEffect: true });
      await cluster.client(bank).deposit('ann', 1);
    }),
    { message: /has hit no call.*calls of withdraw.*end\(\)/, stack: /own-faults\.test/ },
  ));

test("so does one in Kafka's test cluster", async () => {
  const fixture = new Fixture({ brokers: 0 }, () => undefined);
  const body = () => fixture.cluster.inProcess.disturbCalls();
  await fixture.beginTest(body, 'a test', null, Infinity);
  await rejects(fixture.runChecked(body, body), /has hit no call/).finally(() => fixture.stop());
});

test('faults that have hit, have ended or have a rate are exempt, and so is chaos', () =>
  asOneTest(BANK, async (cluster) => {
    await cluster.disturbCalls({ count: 2 });
    await rejects(cluster.client(bank).notes());
    (await cluster.disturbCalls()).end();
    await cluster.disturbCalls({ rate: 0.5, count: 1 });
    await cluster.chaos({ faults: ['calls'] });
  }));

test("in a kept cluster, only the fault's own test fails, and a set-up's fault fails none", () =>
  withTestStore({ nodes: 1, betweenTests: 'keep' }, async (fixture) => {
    const failureOf = async (body: () => unknown) => {
      await fixture.beginTest(body, 'a test', null, Infinity);
      await body();
      return fixture.takeFailure(body).finally(() => fixture.endTest(body));
    };
    await fixture.cluster.disturbCalls({ calls: 'getBroker' });
    assert.is(await failureOf(() => undefined), undefined);
    assert.match(
      (await failureOf(() => fixture.cluster.disturbCalls({ calls: 'getTopic' })))?.message ?? '',
      'getTopic',
    );
    assert.is(await failureOf(() => fixture.cluster.store().getTopic('a')), undefined);
  }));

test("a test's typed client ends with it, and one from outside the tests follows them", () =>
  withBank(async (fixture) => {
    const shared = fixture.cluster.client(bank);
    const own = await runAsTest(fixture, async () => {
      await shared.note('first');
      return Promise.resolve(fixture.cluster.client(bank));
    });
    await runAsTest(fixture, async () => {
      await rejects(own.note('stray'), { code: 'Stopped', message: /earlier test.*create it outside the tests/ });
      assert.equal(await shared.notes(), []);
    });
  }));

test('serve() before all tests is refused with the right hook, unless the cluster is kept', async () => {
  await withBank((fixture) => rejects(serve(fixture.cluster), /Call serve\(\) in .*beforeEach/));
  await withBank(
    async (fixture) => {
      const { url } = await serve(fixture.cluster);
      await runAsTest(fixture, async () => assert.is((await fetch(`${url}/readyz`)).status, 200));
    },
    { betweenTests: 'keep' },
  );
});

test.run();
