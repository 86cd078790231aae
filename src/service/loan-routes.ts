/** The route by which a launcher borrows a cluster of `conclave run` or `drill`. The loan lasts as long as its connection. */
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { Refusal } from './error-response.js';
import type { Parts } from './parts.js';
import type { App } from './web.js';

export function addLoanRoutes(app: App, { options: { lend } }: Parts): void {
  app.post('/v1/loans', async (context) => {
    if (lend === undefined) throw new Refusal('Forbidden', 'only conclave run and conclave drill lend their clusters');
    const { outgoing } = context.env;
    const returned = new AbortController();
    outgoing.on('close', () => returned.abort());
    if (outgoing.destroyed) return RESPONSE_ALREADY_SENT;
    const lent = await lend(context.var.body, returned.signal);
    outgoing.writeHead(200, { 'Content-Type': 'application/x-ndjson' }).write(`${JSON.stringify(lent)}\n`);
    return RESPONSE_ALREADY_SENT;
  });
}
