/** Bodies in progress and waiting queries share a budget of memory. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../support/clusters.ts';
import jobs from '../../support/machines/jobs-machine.ts';
import { ask, withService } from '../../support/service/service.ts';

const test = suite('the budget for bodies');
const stateMachine = new URL('../../support/machines/jobs-machine.ts', import.meta.url);

test('large bodies beyond the budget get 429, small ones pass, and the budget is given back', () =>
  withCluster('budget', { nodes: 1, stateMachine, proposalTimeoutMs: 60_000 }, (cluster) =>
    withService({ name: 'jobs', definition: jobs, runner: cluster }, {}, async (service) => {
      const call = (value: unknown) => ask(service, 'POST /v1/calls/echo', { body: { args: [value] } });
      await call(1);
      const surpluses = [
        { count: 40, value: 'x'.repeat(900_000) },
        { count: 8, value: Array.from({ length: 60_000 }, () => ({})) },
      ];
      for (const { count, value } of surpluses) {
        await cluster.node(1).pause();
        const large = Array.from({ length: count }, () => call(value));
        assert.is((await Promise.race(large)).status, 429);
        const small = call(1);
        await cluster.node(1).resume();
        assert.is((await small).status, 200);
        assert.equal(new Set((await Promise.all(large)).map(({ status }) => status)), new Set([200, 429]));
        assert.is((await call(value)).status, 200);
      }
    }),
  ));

test.run();
