/**
 * Refuses by name the query parameters and body members that a route does not take, before the route does anything:
 * if a `dryRun` were ignored, the request would make the change that it should only check.
 */
import { matchedRoutes } from 'hono/route';
import { refuseUnknown } from '../input/known-names.js';
import { OPERATIONS } from './api/operations.js';
import { readBody } from './body.js';
import { invalid } from './error-response.js';
import type { ServiceLimits } from './limits.js';
import type { App, Context } from './web.js';

/** Runs after the guards. Routes find the body in `context.var`. */
export function addParameters(app: App, limits: ServiceLimits): void {
  app.use('/v1/*', async (context: Context, next) => {
    const route = matchedRoutes(context).at(-1);
    // A handler for all methods is not part of the API, and checks its own parameters.
    if (route !== undefined && route.method !== 'ALL') {
      const { query = {}, body: members = {}, isPassedOn } = OPERATIONS.get(`${route.method} ${route.path}`) ?? {};
      const given = context.req.queries();
      refuseUnknown(given, Object.keys(query), 'query parameter');
      for (const [name, values] of Object.entries(given)) {
        if (values.length > 1) throw invalid(`the query parameter ${name} is given more than once`);
      }
      const body = await readBody(context, limits);
      if (isPassedOn !== true) refuseUnknown(body, Object.keys(members), 'member of the body');
      context.set('body', body);
    }
    await next();
  });
}
