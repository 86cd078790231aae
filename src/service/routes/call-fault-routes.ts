/** The route with which the console ends a fault of calls that the served cluster's program has begun. */
import { lastChaosOf } from '../../cluster/internals.js';
import type { CommonParts } from '../parts.js';
import { readInteger } from '../requests/body.js';
import type { RouteTable } from '../requests/route-table.js';

export function addCallFaultRoutes(app: RouteTable, { served: { cluster } }: CommonParts): void {
  app.delete('/v1/call-disturbances/:id', (context) => {
    const id = readInteger(context.req.param('id'), 'The disturbance id');
    cluster
      ?.callDisturbances()
      .find((fault) => fault.id === id)
      ?.end();
    return context.noContent();
  });
  app.delete('/v1/chaos/:id', async (context) => {
    const id = readInteger(context.req.param('id'), 'The chaos id');
    const chaos = cluster && lastChaosOf(cluster);
    if (chaos?.id === id) await chaos.stop();
    return context.noContent();
  });
}
