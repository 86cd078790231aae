/** The paths of Confluent's REST API. A request becomes a response, and the changes that must be committed first. */
import { isSet, pageOf, respond, versionOf, type Call, type Outcome } from './call.js';
import { deleteSubject, deleteVersion } from './deletion.js';
import { RegistryError } from './errors.js';
import { InvalidSchema } from './formats/format.js';
import { SCHEMA_TYPES } from './formats/parse-schema.js';
import * as reading from './reading.js';
import type { Members } from './records.js';
import { lookUp, register, testCompatibility } from './registration.js';
import { deleteSettings, readSettings, updateConfig, updateMode } from './settings.js';
import type { RegistryState } from './state.js';

export interface RegistryRequest {
  readonly method: string;
  /** The path with its query. */
  readonly url: string;
  readonly body: Members;
}

type Handlers = Readonly<Partial<Record<string, (call: Call) => Outcome>>>;

const text = (json: string): Outcome => ({ json, changes: [] });
const namedVersion = (call: Call): ReturnType<typeof versionOf> => versionOf(call, isSet(call, 'deleted'));
const settings = (kind: 'CONFIG' | 'MODE'): Handlers => ({
  GET: (call) => readSettings(kind, call),
  PUT: kind === 'MODE' ? updateMode : updateConfig,
  DELETE: (call) => deleteSettings(kind, call),
});

const ROUTES: Readonly<Record<string, Handlers>> = {
  '': { GET: () => respond({}) },
  contexts: { GET: () => respond(['.']) },
  schemas: { GET: reading.listSchemas },
  'schemas/types': { GET: () => respond(SCHEMA_TYPES) },
  'schemas/ids/:id': { GET: (call) => reading.showSchema(call, 'id') },
  'schemas/ids/:id/schema': { GET: (call) => text(reading.textOf(call, reading.holdersOf(call, 'id')[0])) },
  'schemas/ids/:id/versions': { GET: (call) => respond(pageOf(call, reading.listHolders(call))) },
  'schemas/ids/:id/subjects': {
    GET: (call) => respond(pageOf(call, [...new Set(reading.listHolders(call).map(({ subject }) => subject))])),
  },
  'schemas/guids/:id': { GET: (call) => reading.showSchema(call, 'guid') },
  'schemas/guids/:id/ids': { GET: (call) => respond([{ context: '.', id: reading.holdersOf(call, 'guid')[0].id }]) },
  subjects: { GET: reading.listSubjects },
  'subjects/:subject': { POST: lookUp, DELETE: deleteSubject },
  'subjects/:subject/metadata': { GET: reading.findByMetadata },
  'subjects/:subject/versions': { GET: reading.listVersions, POST: register },
  'subjects/:subject/versions/:version': {
    GET: (call) => respond(reading.showVersion(call, namedVersion(call))),
    DELETE: deleteVersion,
  },
  'subjects/:subject/versions/:version/schema': { GET: (call) => text(reading.textOf(call, namedVersion(call))) },
  'subjects/:subject/versions/:version/referencedby': { GET: reading.listReferrers },
  'compatibility/subjects/:subject/versions': { POST: testCompatibility },
  'compatibility/subjects/:subject/versions/:version': { POST: testCompatibility },
  config: settings('CONFIG'),
  'config/:subject': settings('CONFIG'),
  mode: settings('MODE'),
  'mode/:subject': settings('MODE'),
};

/** Changes nothing. Throws `RegistryError`. */
export function decide(state: RegistryState, { method, url, body }: RegistryRequest): Outcome {
  const [path = '', ...query] = url.split('?');
  const parts = (path.match(/[^/]+/g) ?? ['']).map(decodePart);
  const [route = [], handlers] = findRoute(parts) ?? [];
  if (handlers === undefined) throw new RegistryError('NO_SUCH_PATH', 'HTTP 404 Not Found');
  const handle = handlers[method === 'HEAD' ? 'GET' : method];
  if (handle === undefined) throw new RegistryError('WRONG_METHOD', 'HTTP 405 Method Not Allowed');
  const named = (name: string): string => parts[route.indexOf(name)] ?? '';
  const names = { subject: named(':subject').replace(/^:\.:/, ''), version: named(':version'), id: named(':id') };
  try {
    return handle({ state, ...names, query: new URLSearchParams(query.join('?')), body });
  } catch (error) {
    if (!(error instanceof InvalidSchema)) throw error;
    throw new RegistryError('INVALID_SCHEMA', `Invalid schema: ${error.message}`);
  }
}

function findRoute(parts: readonly string[]): readonly [string[], Handlers] | undefined {
  return Object.entries(ROUTES)
    .map(([route, handlers]) => [route.split('/'), handlers] as const)
    .find(
      ([route]) =>
        route.length === parts.length && route.every((part, at) => part.startsWith(':') || part === parts[at]),
    );
}

function decodePart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new RegistryError('BAD_REQUEST', 'The path has a % that begins no character of UTF-8.');
  }
}
