/** The health checks. Unlike `healthy` in the library, they also fail if brokers were started and none serves. */
import { findBrokerProblems, whyNoBrokerServes } from '../../cluster/kafka/broker-health.ts';
import { longWaitOf } from '../requests/body.ts';
import { ownCluster } from '../results/brokers.ts';
import { invalid } from '../requests/error-response.ts';
import { faultsBesideHealth } from '../../cluster/kafka/faults/faults-in-force.ts';
import type { CommonParts } from '../parts.ts';
import { isEtcd } from '../../etcd/is-etcd.ts';
import type { ServedStatus } from '../served.ts';
import type { RouteTable } from '../requests/route-table.ts';
import { whyNotReady } from '../readiness.ts';

/** The two probes respond with plain text, and need no token. A cause can quote a crash, so only operators get it. */
export function addHealthRoutes(app: RouteTable, { served }: CommonParts): void {
  app.get('/livez', (context) => context.text('ok'));
  app.get('/readyz', async (context) => {
    const reason = await whyNotReady(served.handle, context.var.isRestricted);
    return reason === null ? context.text('ok') : context.text(reason, 503);
  });
  app.post('/v1/health/wait', async (context) => {
    await ownCluster(served.cluster).waitForHealthy({ ...context.var.body, ...longWaitOf(context) });
    return context.noContent();
  });
  app.get('/v1/health', async (context) => {
    const brokers = context.req.query('brokers') ?? 'false';
    if (brokers !== 'true' && brokers !== 'false') throw invalid('brokers must be true or false.');
    const status = await served.handle.status();
    const faults = served.cluster === null || isEtcd(status) ? [] : faultsBesideHealth(served.cluster, status);
    return context.json({ ...healthOf(status, brokers === 'true'), ...(faults.length > 0 && { faults }) });
  });
}

/** Includes the current leader: a node, or a process. */
function healthOf(status: ServedStatus, needsAllBrokers: boolean): object {
  const { metadata } = status;
  const ofBrokers = needsAllBrokers ? findBrokerProblems(status) : whyNoBrokerServes(status);
  const healthy = status.healthy && ofBrokers.length === 0;
  const reasons = [...status.reasons, ...ofBrokers];
  if (!isEtcd(status)) {
    const { leader, brokerProblems } = status;
    return { healthy, leader, reasons, metadata, brokerProblems };
  }
  const { engine, controller, writer, refused } = status;
  return { healthy, engine, controller, writer, reasons, refused, metadata };
}
