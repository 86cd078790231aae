/** The routes that keep tests apart: they empty the cluster, and set the baseline to which it returns. */
import { hash } from 'node:crypto';
import type { Cleared, ClearOptions, Cluster, ResetOptions, TestWatch } from '../../index.ts';
import { baselinesOf } from '../isolation/baselines.ts';
import { longWaitOf, readInteger } from '../requests/body.ts';
import { invalid, Refusal } from '../requests/error-response.ts';
import type { AroundReset, Parts } from '../parts.ts';
import { eachTestHook, optionNames, TestNotes } from '../isolation/test-notes.ts';
import { testOptionsOf, useTestOptions } from '../isolation/test-options.ts';
import type { RouteTable } from '../requests/route-table.ts';

type Body = Readonly<Record<string, unknown>>;

/**
 * How long work in flight may take before a test, plus any configured quiet period. A service that is never idle delays
 * each test by this much.
 */
const IDLE_TIMEOUT_MS = 3_000;
/** How long to wait for consumers after a reset. They notice it at their next heartbeat, after 3 to 5 s by default. */
const REJOIN_TIMEOUT_MS = 15_000;
const MAX_NAME_LENGTH = 100;

export function addIsolationRoutes(app: RouteTable, parts: Parts): void {
  addEmptyingRoutes(app, parts);
  addBaselineRoutes(app, parts);
  addMarkRoutes(app, parts);
  app.post('/v1/test-options', (context) => {
    useTestOptions(resettable(parts.served.cluster), context.var.body);
    return context.noContent();
  });
}

function addEmptyingRoutes(app: RouteTable, parts: Parts): void {
  const { cluster } = parts.served;
  const { options } = parts;
  const aroundReset: AroundReset = options.aroundReset ?? ((work) => work());
  const notes = new TestNotes();
  const reset = (own: Cluster, given: ResetOptions): Promise<void> =>
    aroundReset(async () => {
      await own.reset(given);
      await baselinesOf(own).afterEmptying();
    });
  app.post('/v1/reset', async (context) => {
    await reset(resettable(cluster), context.var.body);
    return context.noContent();
  });
  app.post('/v1/clear', async (context) =>
    context.json(await clear(resettable(cluster), { ...context.var.body, ...longWaitOf(context) })),
  );
  const prepare = async (
    own: Cluster,
    { betweenTests = 'reset', clearOption = 'betweenTests to clear' }: Body,
  ): Promise<string[]> => {
    if (typeof clearOption !== 'string') throw invalid('clearOption must be a string.');
    if (betweenTests === 'keep') return [];
    if (betweenTests !== 'clear' && betweenTests !== 'reset')
      throw invalid("betweenTests must be 'reset', 'clear' or 'keep'.");
    const ofFaults = await baselinesOf(own).faults.takeNotes(eachTestHook(clearOption));
    const ofEmptying = await empty(own, betweenTests, clearOption);
    if (await baselinesOf(own).restoreBrokers()) await empty(own, betweenTests, clearOption);
    return [...ofFaults, ...ofEmptying];
  };
  const empty = async (own: Cluster, betweenTests: 'clear' | 'reset', clearOption: string): Promise<string[]> => {
    await baselinesOf(own).restoreMembers();
    if (betweenTests === 'clear') {
      if ((testOptionsOf(own).waitForCommits?.length ?? 0) > 0) return notes.afterCommits((await clear(own, {})).busy);
      const idleTimeoutMs = IDLE_TIMEOUT_MS + (testOptionsOf(own).quietMs ?? 0);
      return notes.afterClear((await clear(own, { idleTimeoutMs })).busy, idleTimeoutMs, clearOption);
    }
    await reset(own, { rejoinTimeoutMs: REJOIN_TIMEOUT_MS });
    return notes.afterReset(own, clearOption);
  };
  addTestRoutes(app, parts, prepare);
}

/** `prepare` resolves with the notes. */
function addTestRoutes(
  app: RouteTable,
  { served: { cluster, begun }, options: { traceTest } }: Parts,
  prepare: (own: Cluster, body: Body) => Promise<string[]>,
): void {
  let watch: TestWatch | null = null;
  let keptOption = '';
  const replaceTrace = async (trace: typeof begun.trace): Promise<void> => {
    const former = begun.trace;
    begun.trace = trace;
    await former?.stop();
  };
  app.post('/v1/tests', async (context) => {
    const own = resettable(cluster);
    const { keepsTrace = false, clearOption = '' } = context.var.body;
    if (typeof keepsTrace !== 'boolean') throw invalid('keepsTrace must be true or false.');
    if (keepsTrace && traceTest === undefined) throw invalid('Only conclave launch, run and drill keep traces.');
    const notes = await prepare(own, context.var.body);
    watch = own.watchTest();
    [keptOption] = optionNames(String(clearOption));
    await replaceTrace(keepsTrace && traceTest !== undefined ? await traceTest(own) : null);
    return context.json({ notes });
  });
  app.get('/v1/tests/trace', async (context) => {
    if (begun.trace === null) throw invalid('The test has no trace. Begin it with POST /v1/tests and keepsTrace.');
    const name = context.req.query('name') ?? 'test';
    return context.json({ file: fileNameOf(name), html: await begun.trace.page(name) });
  });
  app.get('/v1/tests/report', async (context) => {
    if (watch === null) throw invalid('No test has begun. Begin one with POST /v1/tests');
    const { lines, isUnused } = await watch.review();
    const ofSetUps = baselinesOf(resettable(cluster)).messages.reportLines(keptOption);
    return context.json({ lines: [...lines, ...ofSetUps], isUnused });
  });
}

function addMarkRoutes(app: RouteTable, { options: { markTest } }: Parts): void {
  app.post('/v1/tests/marks', async (context) => {
    const { name, hasEnded = false } = context.var.body;
    if (typeof name !== 'string' || name === '') throw invalid('name must be the name of the test.');
    if (typeof hasEnded !== 'boolean') throw invalid('hasEnded must be true or false.');
    await markTest?.(name, hasEnded);
    return context.noContent();
  });
}

/**
 * A file name that is valid on any file system. The digest distinguishes tests whose names differ only in characters
 * that are left out.
 */
function fileNameOf(test: string): string {
  const words = test.replace(/\W+/g, '-').slice(-MAX_NAME_LENGTH);
  const digest = hash('sha256', test).slice(0, 8);
  return `trace-${words}-${digest}.html`.replace(/-+/g, '-');
}

/** Clears the cluster. Unlike a reset, this leaves the service of `run` or `drill` running. */
async function clear(cluster: Cluster, options: ClearOptions): Promise<Cleared> {
  const cleared = await cluster.clear(options);
  await baselinesOf(cluster).afterEmptying();
  return cleared;
}

function addBaselineRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  app.post('/v1/baseline', async (context) => {
    await baselinesOf(resettable(cluster)).take();
    return context.noContent();
  });
  app.post('/v1/set-ups', async (context) =>
    context.json({ id: await baselinesOf(resettable(cluster)).beginSetUp() }, 201),
  );
  app.post('/v1/set-ups/:id/end', async (context) => {
    const { isTeardown = false } = context.var.body;
    if (typeof isTeardown !== 'boolean') throw invalid('isTeardown must be true or false.');
    const id = readInteger(context.req.param('id'), 'The set-up id');
    await baselinesOf(resettable(cluster)).endSetUp(id, isTeardown);
    return context.noContent();
  });
  app.post('/v1/scopes', (context) => context.json({ id: baselinesOf(resettable(cluster)).open() }, 201));
  app.delete('/v1/scopes/:id', async (context) => {
    await baselinesOf(resettable(cluster)).close(readInteger(context.req.param('id'), 'The scope id'));
    return context.noContent();
  });
}

function resettable(cluster: Cluster | null): Cluster {
  if (cluster === null) throw new Refusal('OtherEngine', 'A store in etcd cannot be reset, and has no baseline.');
  return cluster;
}
