/** The routes that keep tests apart: they empty the cluster, and set the baseline to which it returns. */
import type { Cluster } from '../index.js';
import { baselinesOf } from './baselines.js';
import { readWhole } from './body.js';
import { invalid, Refusal } from './error-response.js';
import type { AroundReset, Parts } from './parts.js';
import { TestNotes } from './test-notes.js';
import type { App } from './web.js';

export function addIsolationRoutes(app: App, { served: { cluster }, options }: Parts): void {
  const aroundReset: AroundReset = options.aroundReset ?? ((work) => work());
  const notes = new TestNotes();
  const reset = (own: Cluster): Promise<void> =>
    aroundReset(async () => {
      await own.reset();
      await baselinesOf(own).removeEnded();
    });
  app.post('/v1/reset', async (context) => {
    const own = resettable(cluster);
    await reset(own);
    return context.body(null, 204);
  });
  app.post('/v1/tests', async (context) => {
    const own = resettable(cluster);
    const { betweenTests = 'reset', clearOption = 'betweenTests to clear' } = context.var.body;
    if (betweenTests !== 'reset' && betweenTests !== 'clear') throw invalid("betweenTests must be 'reset' or 'clear'");
    if (typeof clearOption !== 'string') throw invalid('clearOption must be a text');
    await reset(own);
    return context.json({ notes: await notes.afterReset(own, clearOption) });
  });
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
