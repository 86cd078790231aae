/** The routes that describe the cluster as a whole: its counters, its status and its faults. */
import { prometheusText } from '../../index.ts';
import { performance } from '../../base/time/real-time.ts';
import { readFlag } from '../requests/body.ts';
import { actorsBetween } from '../results/actors.ts';
import { withPartitionAsOne } from '../results/network-partition.ts';
import { summaryOf } from './browse-routes.ts';
import { faultsInForce } from '../results/faults-in-force.ts';
import type { CommonParts } from '../parts.ts';
import type { RouteTable } from '../requests/route-table.ts';
import { sleep } from '../../base/time/sleep.ts';

const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The counters: for Prometheus, and as the table of actors. */
export function addMetricsRoutes(app: RouteTable, { served, limits, callMetrics }: CommonParts): void {
  app.get('/metrics', async (context) => {
    const text = prometheusText(await served.handle.metrics()) + (callMetrics?.prometheusText() ?? '');
    return context.text(text, 200, { 'Content-Type': METRICS_TYPE });
  });
  app.get('/v1/actors', async (context) => {
    const before = await served.handle.metrics({ metadata: false });
    await sleep(limits.actorsMs);
    return context.json(
      actorsBetween(before, await served.handle.metrics({ metadata: false }), served.cluster !== null),
    );
  });
}

/** The cluster as a whole: its status and its faults. */
export function addStatusRoutes(app: RouteTable, { served, options, startedAtMs }: CommonParts): void {
  app.get('/v1/status', async (context) => {
    const { version, readOnly } = options;
    const upMs = Math.round(performance.now() - startedAtMs);
    const [status, metrics, groups] = await Promise.all([
      served.handle.status(),
      served.handle.metrics({ metadata: false }),
      // A local read works without a leader.
      served.consumerGroups({ consistency: 'local', timeoutMs: 1_000 }).catch(() => []),
    ]);
    const { brokers } = metrics;
    const faults = faultsInForce(served, status, metrics);
    const machine = served.machine && { stateMachine: served.machine.name };
    const response = { version, upMs, readOnly, ...machine, status, brokers, groups: groups.map(summaryOf) };
    return context.json(faults.length === 0 ? response : { ...response, faults });
  });
  app.get('/v1/faults', async (context) => {
    const isGrouped = readFlag(context, 'grouped') === true;
    const [status, metrics] = await Promise.all([served.handle.status(), served.handle.metrics({ metadata: false })]);
    const faults = faultsInForce(served, status, metrics);
    return context.json(isGrouped ? withPartitionAsOne(faults, metrics) : faults);
  });
  app.get('/v1/events/recent', (context) => context.json(served.cluster?.recentEvents() ?? []));
  app.get('/v1/openapi.json', async (context) => {
    const { openApiDocument } = await import('../api/openapi.ts');
    return context.json(openApiDocument(options.version));
  });
}
