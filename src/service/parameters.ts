/**
 * The query parameters and body members that each route accepts. Others are refused by name before the route does
 * anything: if a `dryRun` were ignored, the request would make the change that it should only check.
 */
import { matchedRoutes } from 'hono/route';
import { refuseUnknown } from '../known-names.js';
import { readBody } from './body.js';
import { invalid } from './error-response.js';
import type { ServiceLimits } from './limits.js';
import type { App, Context } from './web.js';

interface Taken {
  readonly query?: readonly string[];
  /** 'checked': the whole body becomes the argument of a call, which itself refuses unknown members. */
  readonly body?: readonly string[] | 'checked';
}

/** A route that is not listed accepts neither. */
const TAKEN: Readonly<Record<string, Taken>> = {
  'GET /v1/health': { query: ['brokers'] },
  'POST /v1/topics': { body: 'checked' },
  'PATCH /v1/topics/:name/configs': { body: ['changes', 'validateOnly'] },
  'POST /v1/topics/:name/partitions': { body: ['total'] },
  'GET /v1/topics/:name/messages': {
    query: [
      'partition',
      'offset',
      'time',
      'key',
      'keyBase64',
      'contains',
      'limit',
      'last',
      'atLeast',
      'as',
      'cursor',
      'partial',
    ],
  },
  'GET /v1/topics/:name/offsets': { query: ['partial'] },
  'POST /v1/topics/:name/messages': {
    body: ['messages', 'partitioner', 'subject', 'version', 'messageType', 'keySubject'],
  },
  'GET /v1/schemas': { query: ['find', 'offset', 'limit'] },
  'GET /v1/schemas/:subject': { query: ['version'] },
  'POST /v1/topics/:name/trace': { body: 'checked' },
  'POST /v1/groups/:id/wait': { body: ['topics'] },
  'POST /v1/groups/:id/wait-for-consumers': { body: ['topics', 'members'] },
  'POST /v1/groups/:id/reset-offsets': { body: ['to', 'time', 'shiftBy', 'topics', 'partition', 'validateOnly'] },
  'GET /v1/requests': { query: ['api'] },
  'POST /v1/disturbances': { body: 'checked' },
  'POST /v1/disturbances/:id/wait': { body: ['answered'] },
  'POST /v1/groups/:id/evict': { body: ['member'] },
  'POST /v1/leaders': { body: ['topic', 'partition', 'broker'] },
  'POST /v1/coordinators': { body: ['group', 'transactionalId', 'broker'] },
  'POST /v1/broker-links/:a/:b/delay': { body: ['ms'] },
  'POST /v1/brokers/add': { body: ['id', 'port', 'rack'] },
  'GET /v1/partitions': { query: ['topic'] },
  'POST /v1/partitions': { body: ['partitions'] },
  'POST /v1/reassignments': { body: ['changes'] },
  'POST /v1/elections': { body: ['kind', 'partitions'] },
  'POST /v1/brokers': { body: 'checked' },
  'PATCH /v1/brokers/:id': { body: 'checked' },
  'POST /v1/brokers/:id/restart': { body: ['wipe'] },
  'GET /v1/browse/:of': { query: ['find', 'topic', 'onlyProblems', 'offset', 'limit'] },
  'GET /v1/log': { query: ['limit', 'before'] },
  'GET /v1/nodes/:id/dump': { query: ['state'] },
  'POST /v1/nodes/:id/restart': { body: ['wipe'] },
  'POST /v1/links/:a/:b/cut': { body: ['from'] },
  'POST /v1/links/:a/:b/faults': { body: 'checked' },
  'POST /v1/partition': { body: ['groups'] },
  'GET /v1/events': { query: ['fromIndex', 'include'] },
};

/** Runs after the guards. Routes find the body in `context.var`. */
export function addParameters(app: App, limits: ServiceLimits): void {
  app.use('/v1/*', async (context: Context, next) => {
    const route = matchedRoutes(context).at(-1);
    // A handler for all methods is not part of the API, and checks its own parameters.
    if (route !== undefined && route.method !== 'ALL') {
      const { query = [], body: members = [] } = TAKEN[`${route.method} ${route.path}`] ?? {};
      const given = context.req.queries();
      refuseUnknown(given, query, 'query parameter');
      for (const [name, values] of Object.entries(given)) {
        if (values.length > 1) throw invalid(`the query parameter ${name} is given more than once`);
      }
      const body = await readBody(context, limits);
      if (members !== 'checked') refuseUnknown(body, members, 'member of the body');
      context.set('body', body);
    }
    await next();
  });
}
