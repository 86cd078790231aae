/**
 * The routes by which a launcher borrows a cluster of `conclave run` or `drill`, and marks its tests there. The loan
 * lasts as long as its connection.
 */
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { invalid, Refusal } from './error-response.js';
import type { Parts } from './parts.js';
import type { App } from './web.js';

export function addLoanRoutes(app: App, { options: { lend, markTest } }: Parts): void {
  app.post('/v1/loans', async (context) => {
    if (lend === undefined) throw new Refusal('Forbidden', 'only conclave run and conclave drill lend their clusters');
    const { outgoing } = context.env;
    const returned = new AbortController();
    outgoing.on('close', () => returned.abort());
    if (outgoing.destroyed) return RESPONSE_ALREADY_SENT;
    const lent = await lend(context.var.body, returned.signal, context.req.header('Conclave-Borrower') ?? null);
    outgoing.writeHead(200, { 'Content-Type': 'application/x-ndjson' }).write(`${JSON.stringify(lent)}\n`);
    return RESPONSE_ALREADY_SENT;
  });
  app.post('/v1/tests/marks', async (context) => {
    const { name, hasEnded = false } = context.var.body;
    if (typeof name !== 'string' || name === '') throw invalid('name must be the name of the test');
    if (typeof hasEnded !== 'boolean') throw invalid('hasEnded must be true or false');
    await markTest?.(name, hasEnded);
    return context.body(null, 204);
  });
}
