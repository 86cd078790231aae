/** What a clear and a wait cost, in virtual time, beside a connected service. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawPlan } from './plan.ts';
import { Seen } from './service.ts';
import { onSimulatedStage } from './simulated/stage.ts';
import type { Stage } from './stage.ts';

const test = suite('the cost of isolation');

const QUIET_MS = 100;
const AS_LAUNCHERS = { idleTimeoutMs: 3_000 };

function withService(
  name: string,
  body: (stage: Stage, time: (work: Promise<unknown>) => Promise<number>) => Promise<void>,
) {
  test(name, () =>
    onSimulatedStage({ ...drawPlan(2), brokers: 3, replicas: 3 }, async (stage) => {
      const { cluster, network } = stage;
      for (const topic of ['input', 'output'])
        await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 3 });
      await cluster.setBaseline();
      const plan = {
        name: 'copier',
        clientId: 'copier',
        topic: 'input',
        protocol: 'classic',
        startsAt: 'earliest',
      } as const;
      const copier = await stage.reader(plan, new Seen());
      await cluster.waitForConsumers('copier');
      await cluster.clear(AS_LAUNCHERS);
      await cluster.topic('input').send({ value: 'tea', timestamp: network.unixMs() });
      await body(stage, async (work) => {
        const beganAt = network.unixMs();
        await work;
        return network.unixMs() - beganAt;
      }).finally(() => copier.close());
    }),
  );
}

withService(
  'a clear right after work waits for the quiet time, and one of an idle cluster does not',
  async ({ cluster, network }, time) => {
    assert.ok((await time(cluster.clear(AS_LAUNCHERS))) > QUIET_MS);
    // This reader asks for metadata four times a second, which counts as activity. Its heartbeats and fetches do not.
    const times = [];
    for (let idleMs = 500; idleMs < 750; idleMs += 25) {
      await network.sleep(idleMs);
      times.push(await time(cluster.clear(AS_LAUNCHERS)));
    }
    assert.ok(times.filter((ms) => ms < QUIET_MS / 3).length >= times.length / 2, times.join());
  },
);

withService(
  'waitForIdle() always waits for the quiet time, since work may be on its way',
  async ({ cluster, network }, time) => {
    await network.sleep(1_000);
    const ms = await time(cluster.waitForIdle({ timeoutMs: 5_000 }));
    assert.ok(ms >= QUIET_MS && ms < 1.5 * QUIET_MS, `${ms} ms`);
  },
);

withService('a clear writes nothing to the metadata if a test has only sent and consumed', async ({ cluster }) => {
  const lastIndex = async () => (await cluster.store().query({ type: 'list_brokers' })).index;
  await cluster.waitForIdle({ timeoutMs: 5_000 });
  const before = await lastIndex();
  await cluster.clear(AS_LAUNCHERS);
  assert.is(await lastIndex(), before);
  assert.equal(await cluster.topic('output').messages(), []);
});

test.run();
