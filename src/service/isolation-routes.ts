/** The routes that keep tests apart: they empty the cluster, and set the baseline to which it returns. */
import type { Cleared, ClearOptions, Cluster, ResetOptions, TestWatch } from '../index.js';
import { baselinesOf } from './baselines.js';
import { longWaitOf, readWhole } from './body.js';
import { invalid, Refusal } from './error-response.js';
import type { AroundReset, Parts } from './parts.js';
import { TestNotes } from './test-notes.js';
import type { App } from './web.js';

type Body = Readonly<Record<string, unknown>>;

/** Before a test, work in flight gets this long. A service that is never idle delays every test by as much. */
const IDLE_TIMEOUT_MS = 3_000;
/** Consumers notice a reset at their next heartbeat, which is due after 3 to 5 s by default. */
const REJOIN_TIMEOUT_MS = 15_000;

export function addIsolationRoutes(app: App, parts: Parts): void {
  addEmptyingRoutes(app, parts);
  addBaselineRoutes(app, parts);
}

function addEmptyingRoutes(app: App, { served: { cluster }, options }: Parts): void {
  const aroundReset: AroundReset = options.aroundReset ?? ((work) => work());
  const notes = new TestNotes();
  const reset = (own: Cluster, given: ResetOptions): Promise<void> =>
    aroundReset(async () => {
      await own.reset(given);
      await baselinesOf(own).removeEnded();
    });
  app.post('/v1/reset', async (context) => {
    await reset(resettable(cluster), context.var.body);
    return context.body(null, 204);
  });
  app.post('/v1/clear', async (context) =>
    context.json(await clear(resettable(cluster), { ...context.var.body, ...longWaitOf(context) })),
  );
  const prepare = async (
    own: Cluster,
    { betweenTests = 'reset', clearOption = 'betweenTests to clear' }: Body,
  ): Promise<string[]> => {
    if (typeof clearOption !== 'string') throw invalid('clearOption must be a text');
    if (betweenTests === 'keep') return [];
    if (betweenTests === 'clear')
      return notes.afterClear((await clear(own, { idleTimeoutMs: IDLE_TIMEOUT_MS })).busy, IDLE_TIMEOUT_MS);
    if (betweenTests !== 'reset') throw invalid("betweenTests must be 'reset', 'clear' or 'keep'");
    await reset(own, { rejoinTimeoutMs: REJOIN_TIMEOUT_MS });
    return notes.afterReset(own, clearOption);
  };
  let watch: TestWatch | null = null;
  app.post('/v1/tests', async (context) => {
    const own = resettable(cluster);
    const given = await prepare(own, context.var.body);
    watch = own.watchTest();
    return context.json({ notes: given });
  });
  app.get('/v1/tests/report', async (context) => {
    if (watch === null) throw invalid('no test has begun; begin one with POST /v1/tests');
    return context.json({ lines: await watch.report() });
  });
}

/** Unlike a reset, it leaves the service of `run` or `drill` running. */
async function clear(cluster: Cluster, options: ClearOptions): Promise<Cleared> {
  const cleared = await cluster.clear(options);
  await baselinesOf(cluster).removeEnded();
  return cleared;
}

function addBaselineRoutes(app: App, { served: { cluster } }: Parts): void {
  app.post('/v1/baseline', async (context) => {
    await baselinesOf(resettable(cluster)).take();
    return context.body(null, 204);
  });
  app.post('/v1/scopes', (context) => context.json({ id: baselinesOf(resettable(cluster)).open() }, 201));
  app.delete('/v1/scopes/:id', async (context) => {
    await baselinesOf(resettable(cluster)).close(readWhole(context.req.param('id'), 'the id of a scope'));
    return context.body(null, 204);
  });
}

function resettable(cluster: Cluster | null): Cluster {
  if (cluster === null) throw new Refusal('OtherEngine', 'a store in etcd cannot be reset, and has no baseline');
  return cluster;
}
