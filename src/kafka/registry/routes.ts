/** The paths of Confluent's REST API. A request becomes a response, and the changes that must be committed first. */
import { pageOf, respond, type Call, type Outcome, type RegistryContext } from './call.ts';
import { testCompatibility } from './compatibility.ts';
import { fullSubject, inContext } from './contexts.ts';
import { deleteContext, deleteSubject, deleteVersion } from './deletion.ts';
import { RegistryError } from './errors.ts';
import { InvalidSchema } from './formats/format.ts';
import { SCHEMA_TYPES } from './formats/parse-schema.ts';
import { lookUp } from './lookup.ts';
import * as reading from './reading.ts';
import { holdersOfGuid, holdersOfId, namedVersion } from './reading.ts';
import type { Fields } from './records.ts';
import { register } from './registration.ts';
import { aliasedBy, deleteSettings, readSettings, updateConfig, updateMode } from './settings.ts';

export interface RegistryRequest {
  readonly method: string;
  /** The path with its query. */
  readonly url: string;
  readonly body: Fields;
}

type Handlers = Readonly<Partial<Record<string, (call: Call) => Outcome>>>;

const text = (json: string): Outcome => ({ json, changes: [] });
/** The release of Confluent's registry whose API this one follows. Consoles choose their features by it. */
const RELEASE = { version: '8.5.0', commitId: 'conclave' };

const fixed = (body: unknown): Handlers => ({ GET: () => respond(body) });
const settings = (kind: 'CONFIG' | 'MODE'): Handlers => ({
  GET: (call) => readSettings(kind, call),
  PUT: kind === 'MODE' ? updateMode : updateConfig,
  DELETE: (call) => deleteSettings(kind, call),
});

const ROUTES: Readonly<Record<string, Handlers>> = {
  '': { ...fixed({}), POST: () => respond({}) },
  'v1/metadata/id': { GET: describeCluster },
  'v1/metadata/version': fixed(RELEASE),
  'v1/metadata/deployment': fixed({ attributes: [] }),
  associations: fixed([]),
  'associations/subjects/:subject': fixed([]),
  'associations/resources/:id': fixed([]),
  'associations/resources/:namespace/:id': fixed([]),
  contexts: { GET: reading.listContexts },
  'contexts/:subject': { DELETE: deleteContext },
  schemas: { GET: reading.listSchemas },
  'schemas/types': fixed(SCHEMA_TYPES),
  'schemas/ids/:id': { GET: (call) => reading.showSchema(call, holdersOfId(call)) },
  'schemas/ids/:id/schema': { GET: (call) => text(reading.textOf(call, holdersOfId(call)[0])) },
  'schemas/ids/:id/versions': { GET: (call) => respond(pageOf(call, reading.listHolders(call))) },
  'schemas/ids/:id/subjects': {
    GET: (call) => respond(pageOf(call, [...new Set(reading.listHolders(call).map(({ subject }) => subject))])),
  },
  'schemas/guids/:id': { GET: (call) => reading.showSchema(call, holdersOfGuid(call)) },
  'schemas/guids/:id/ids': { GET: reading.listIds },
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

function describeCluster({ clusterId }: Call): Outcome {
  const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' };
  return respond({ scope: { path: [], clusters }, id: '' });
}

/** Changes nothing. Throws `RegistryError`. */
export function decide(surroundings: RegistryContext, { method, url, body }: RegistryRequest): Outcome {
  const [path = '', ...rest] = url.split('?');
  const query = new URLSearchParams(rest.join('?'));
  const { scope, parts } = takeContext((path.match(/[^/]+/g) ?? ['']).map(decodePart), query);
  const [route = [], handlers] = findRoute(parts) ?? [];
  if (handlers === undefined) throw new RegistryError('NO_SUCH_PATH', 'HTTP 404 Not Found');
  if (method === 'OPTIONS') return text('');
  const handle = handlers[method === 'HEAD' ? 'GET' : method];
  if (handle === undefined) throw new RegistryError('WRONG_METHOD', 'HTTP 405 Method Not Allowed');
  const named = (name: string): string => parts[route.indexOf(name)] ?? '';
  const given = fullSubject(named(':subject'), scope);
  const subject = route.includes('subjects') ? aliasedBy(surroundings.state, given) : given;
  try {
    return handle({ ...surroundings, subject, version: named(':version'), id: named(':id'), query, body });
  } catch (error) {
    if (!(error instanceof InvalidSchema)) throw error;
    throw new RegistryError('INVALID_SCHEMA', `Invalid schema: ${error.message}`, error.unresolved);
  }
}

/** Any path may follow `/contexts/NAME`. The subjects that it and its query name are then in that context. */
function takeContext(all: readonly string[], query: URLSearchParams): { scope: string; parts: readonly string[] } {
  const [first, given, ...parts] = all;
  if (first !== 'contexts' || given === undefined) return { scope: '', parts: all };
  const name = given.replace(/^:?\.?|:$/g, '');
  if (name.includes(':')) throw new RegistryError('BAD_REQUEST', 'The name of a context cannot have a colon.');
  const scope = inContext(`.${name}`);
  for (const field of ['subject', 'subjectPrefix']) {
    const subject = query.get(field) ?? '';
    query.set(field, /^:[.*]/.test(subject) ? subject : scope + subject);
  }
  return { scope, parts: parts.length > 0 ? parts : [first, `:.${name}:`] };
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
    throw new RegistryError('BAD_REQUEST', 'The path contains invalid percent-encoding.');
  }
}
