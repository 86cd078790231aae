/**
 * Timers and the time in a served definition: `conclave up`, its status, and a query that waits over HTTP.
 * @long It starts `conclave up` twice.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { printedInProcess } from '../support/cli/in-process.ts';
import { withUp } from '../support/cli/up.ts';
import { withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import alarms, { alarmsModule } from '../support/machines/alarms-machine.ts';
import clocks from '../support/machines/clocks-machine.ts';
import { ask, withService } from '../support/service/service.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('timers in a service');
const PATIENT = { nodes: 1, proposalTimeoutMs: 60_000 };

test('up runs timers, but not under --read-only, and no caller can run one', () =>
  withDataDir(async (dataDir) => {
    await withCluster('overdue', { ...PATIENT, stateMachine: alarmsModule(), dataDir, timers: false }, (cluster) =>
      cluster.client(alarms, { now: 0 }).set('ring', 60_000),
    );
    const flags = ['--data', dataDir, '--state-machine', fileURLToPath(alarmsModule())];
    await withUp([...flags, '--read-only'], async (up) => {
      const status = await printedInProcess('status', '--url', up.url);
      assert.match(status, /timers +ring is due at 1970-01-01T00:01:00.000Z\n +chime is not due/);
      assert.match((await ask(up, 'GET /metrics')).text, /conclave_timer_overdue_seconds\{timer="ring"\} \d{10}/);
      assert.equal((await ask(up, 'POST /v1/calls/rung')).body, { result: [] });
    });
    await withUp(flags, async (up) => {
      await eventually(async () => (await ask(up, 'POST /v1/calls/rung')).text.includes('60000'), 'the timer to run');
      assert.is((await ask(up, 'POST /v1/calls/ring')).status, 404);
      assert.not.match((await ask(up, 'GET /v1/calls')).text, /"ring"/);
      assert.not.match((await ask(up, 'GET /v1/calls/openapi.json')).text, 'calls/ring');
    });
  }));

test('a waiting query responds when the time alone has changed its result', () => {
  const stateMachine = new URL('../support/machines/clocks-machine.ts', import.meta.url);
  return withCluster('waiting', { ...PATIENT, stateMachine }, (runner) =>
    withService({ name: 'clocks', definition: clocks, runner }, {}, async (service) => {
      const wait = async (deadline: number, after = '') => {
        const route = `POST /v1/calls/isPast?waitMs=60000${after && `&after=${after}`}`;
        return (await ask(service, route, { body: { args: [deadline, 'this'] } })).body as {
          result: boolean;
          tag: string;
        };
      };
      const { tag } = await wait(Number.MAX_SAFE_INTEGER);
      const deadline = Date.now() + 500;
      assert.is((await wait(deadline, tag)).result, true);
      assert.ok(Date.now() < deadline + 30_000);
    }),
  );
});

test.run();
