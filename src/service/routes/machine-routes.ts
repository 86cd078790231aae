/** The routes of a user's definition: its calls, and the pages of its state. */
import { ClusterError } from '../../index.ts';
import { readArgument } from '../../base/text/call-arguments.ts';
import { uncounted } from '../../consensus/client/uncounted.ts';
import { formatOf, notInVersion } from '../../definitions/calls/methods.ts';
import { DESCRIBES_EARLY } from '../../definitions/client/early-description.ts';
import type { Description } from '../../definitions/format.ts';
import type { Step } from '../../definitions/state-pages.ts';
import type { CommonParts } from '../parts.ts';
import { readInteger, waitOf } from '../requests/body.ts';
import { errorBody, errorStatus, invalid } from '../requests/error-response.ts';
import { publicErrorBody } from '../requests/public-error.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';
import type { Served } from '../served.ts';
import { DEFAULT_ROWS, MAX_ROWS } from './browse-routes.ts';
import { defined, machineCallsOf, type DefinedMachine, type MachineCalls } from './machine-calls.ts';
import { createMissingVersionCheck } from './missing-version.ts';

const BLAMES_CALLER: readonly number[] = [400, 404];

export function addMachineRoutes(app: RouteTable, parts: CommonParts): void {
  const { served } = parts;
  const { machine } = served;
  const calls = (): MachineCalls => machineCallsOf(parts);
  const findMissingVersion = createMissingVersionCheck(served);
  // Otherwise the first command waits for a read, and so never reaches the log of a leader that is cut off.
  if (served.cluster !== null && machine?.definition)
    machine.runner.client(machine.definition, { [DESCRIBES_EARLY]: true } as object);
  app.get('/v1/calls', async (context) => context.json(await calls().list(context)));
  app.get('/v1/calls/openapi.json', async (context) => {
    const { callsDocument } = await import('../api/openapi.ts');
    return context.json(callsDocument(defined(machine).definition, await calls().versionInForce(context)));
  });
  app.post('/v1/calls/:name', async (context) => {
    const missingVersion = findMissingVersion();
    try {
      return context.json(await calls().run(context));
    } catch (error) {
      if (isUnavailable(error, served))
        return context.json(context.var.isRestricted === true ? publicErrorBody(error, 503) : errorBody(error), 503);
      const missing = BLAMES_CALLER.includes(errorStatus(error)) ? await missingVersion : null;
      if (missing === null) throw error;
      const isExplained = error instanceof ClusterError && error.details['reason'] === 'notInVersion';
      const refusal = isExplained ? error : refuseWithout(missing, defined(machine), context.req.param('name'));
      return context.json(errorBody(refusal), 503);
    }
  });
  app.get('/v1/state', async (context) => context.json(await readState(defined(machine), context)));
}

/**
 * Whether this process has failed, and not the call. An earlier attempt may have taken effect, so the status must ask
 * for a retry, whatever the error's code.
 */
export function isUnavailable(error: unknown, served: Served): boolean {
  if (!(error instanceof ClusterError) || error.code === 'OutcomeUnknown') return false;
  return served.hasEnded() || errorStatus(error) === 500;
}

/** Like the library's error, for a name or for arguments that only the missing version would accept. */
function refuseWithout(missing: Description, { definition }: DefinedMachine, name: string): ClusterError {
  const kind = Object.hasOwn(definition.queries, name) ? 'query' : 'command';
  return new ClusterError('InvalidArgument', notInVersion(missing, kind, name), { reason: 'notInVersion' });
}

/** A local read, so that it also shows a node without a majority, or one whose state differs. */
async function readState({ definition, runner }: DefinedMachine, context: Context): Promise<object> {
  const { path = '[]', offset = '0', limit = `${DEFAULT_ROWS}`, key, node } = context.req.query();
  const wanted = {
    path: readPath(path),
    offset: readInteger(offset, 'offset'),
    limit: readInteger(limit, 'limit'),
    key,
  };
  if (wanted.limit < 1 || wanted.limit > MAX_ROWS) throw invalid(`limit must be from 1 to ${MAX_ROWS}.`);
  const format = formatOf(definition);
  const onNode = node === undefined ? {} : { node: readInteger(node, 'node') };
  const request = format.encodeCall(format.BuiltInQuery.statePage, [wanted]);
  return (await runner.query(request, uncounted({ ...waitOf(context), ...onNode, consistency: 'local' }))) as object;
}

function readPath(text: string): Step[] {
  const path = readArgument(text);
  if (!Array.isArray(path)) throw invalid('path must be a JSON array, such as ["balances", "ann"].');
  return path.map((step: unknown) => {
    if (typeof step === 'string' || typeof step === 'number') return step;
    const { at } = Object(step) as { at?: unknown };
    if (typeof at === 'number' && Number.isSafeInteger(at) && at >= 0) return { at };
    throw invalid('Each step of path must be a string, a number, or a position such as { "at": 3 }.');
  });
}
