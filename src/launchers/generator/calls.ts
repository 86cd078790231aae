/** The calls of the launchers, read from the table of operations, in a form that suits any language. */
import type { LaunchOptions } from '../../cli/launch/launch-command.ts';
import { must } from '../../base/errors/assert.ts';
import { OPERATIONS, parametersOf, type Call, type Operation } from '../../service/api/operations.ts';
import {
  any,
  boolean,
  listOf,
  mapOf,
  object,
  orZero,
  record,
  recordsIn,
  string,
  described,
  int32,
  enumOf,
  type Fields,
  type RecordShape,
  type Shape,
} from '../../service/api/shape.ts';

/** An object whose calls begin with the same path. */
export interface Handle {
  /** Also the name of the cluster's method that returns one, unless a call opens it. */
  readonly name: string;
  readonly about: string;
  /** The parameters in its path. */
  readonly fields: Fields;
  readonly isOpened: boolean;
  /** Whether the launcher adds hand-written methods. */
  readonly isExtended: boolean;
  readonly methods: readonly Method[];
}

export interface Method {
  readonly name: string;
  readonly does: string;
  /** Such as `POST /v1/groups/{}/wait`. */
  readonly route: string;
  /** The fields and arguments that fill the route's placeholders. */
  readonly inPath: readonly string[];
  readonly inBody: readonly string[];
  /** Whether the body also has all fields of the `message` argument. */
  readonly isSpread: boolean;
  /** Positional arguments: first the path parameters, then body fields. */
  readonly args: Fields;
  /** Named options. Null if there are none. */
  readonly options: RecordShape | null;
  readonly sends: Readonly<Record<string, boolean>>;
  /** Null if the call returns nothing, or the handles of `opens`. */
  readonly result: Shape | null;
  readonly picks: string | null;
  readonly opens: { readonly handle: string; readonly by: 'id' | 'ids' | null } | null;
  /** Whether each launcher wraps the call in a hand-written method that converts the language's values to bytes. */
  readonly isWrapped: boolean;
  /** Null: the call does not wait for the tested code. */
  readonly defaultWaitMs: number | null;
}

const HANDLES: Readonly<Record<string, readonly [path: string, about: string]>> = {
  cluster: ['', 'The test helpers of a running cluster.'],
  topic: ['/v1/topics/:name', 'The messages of a topic.'],
  broker: ['/v1/brokers/:id', 'A running broker.'],
  brokerLink: ['/v1/broker-links/:a/:b', 'The link through which two brokers replicate.'],
  node: ['/v1/nodes/:id', 'A Raft node, which holds the metadata.'],
  link: ['/v1/links/:a/:b', 'The link between two Raft nodes.'],
  disturbedRequests: ['/v1/disturbances/:id', 'A fault of requests.'],
  disturbedRegistry: ['/v1/registry-disturbances/:id', 'A fault of the schema registry.'],
  requestRecord: ['/v1/requests', 'A record of the requests of Kafka clients.'],
};
const OPENED = ['cluster', 'disturbedRequests', 'disturbedRegistry', 'requestRecord'];
const EXTENDED = ['cluster', 'topic'];
const WRAPPED = ['topic.send', 'topic.trace'];
const TIMEOUT = { timeoutMs: described(int32, 'How long the call may wait.') };

/** Launchers serve Kafka clients, so they give the number of Raft nodes only through `arguments`. */
const CLUSTER_OPTIONS = record<Omit<LaunchOptions, 'nodes'>>('ClusterOptions', {
  brokers: described(int32, 'How many brokers. Default: 3.'),
  strict: described(orZero(boolean), 'The brokers refuse what Apache Kafka refuses. Default: true.'),
  schemaRegistry: described(boolean, 'Also runs a schema registry.'),
  schemas: described(string, 'A folder of schemas, which a registry then has in every test.'),
  topics: described(listOf(string), 'The topics that every test has. Each is NAME[:PARTITIONS[:REPLICAS]].'),
  settings: described(mapOf(any), "Settings of the brokers, under Kafka's names."),
  arguments: described(listOf(string), 'Further flags of conclave run.'),
  betweenTests: described(
    enumOf('reset', 'clear'),
    'How the cluster is emptied. With clear, a service can stay connected. Default: reset.',
  ),
  traces: described(string, 'A folder that gets the trace of each failed test. Default: CONCLAVE_TRACES, or none.'),
  quietMs: described(
    orZero(int32),
    'For how long nothing must be written until the cluster is idle. Default: 100, or 0 with a wait for commits.',
  ),
  keptTopics: described(listOf(string), 'Topics that a clear and the waits leave alone; * stands for any text.'),
  waitForCommits: described(
    listOf(string),
    'Clears and waits for idleness wait until these groups have committed; * stands for all connected ones.',
  ),
});

export const NOTICE = 'Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT.';

export function listHandles(): Handle[] {
  const methods = [...OPERATIONS].flatMap(([route, operation]) =>
    (operation.calls ?? []).map((call) => methodOf(route, operation, typeof call === 'string' ? { name: call } : call)),
  );
  return Object.entries(HANDLES).map(([name, [path, about]]) => ({
    name,
    about,
    fields: parametersOf(path),
    isOpened: OPENED.includes(name),
    isExtended: EXTENDED.includes(name),
    methods: methods.filter(({ handle }) => handle === name),
  }));
}

/** The records that the calls return. */
export function listResults(handles: readonly Handle[]): RecordShape[] {
  return recordsIn(handles.flatMap(({ methods }) => methods.flatMap(({ result }) => result ?? [])));
}

export function listOptions(handles: readonly Handle[]): RecordShape[] {
  const all = handles.flatMap(({ methods }) => methods.flatMap(({ options }) => options ?? []));
  return [CLUSTER_OPTIONS, ...new Map(all.map((options) => [options.name, options])).values()];
}

function methodOf(given: string, operation: Operation, call: Call): Method & { handle: string } {
  const [name = '', handle = 'cluster'] = call.name.split('.').reverse();
  const { query, body } = operation;
  const { sends = {}, omits = [], spreads, does = operation.does, needs = operation.needs ?? [] } = call;
  const route = given
    .replace('groups/:id', 'groups/:groupId')
    .replace('transactions/:id', 'transactions/:transactionalId');
  const fields = parametersOf(must(HANDLES[handle], `${handle} is a handle`)[0]);
  const inPath = parametersOf(route.slice(route.indexOf('/')));
  const members = Object.entries({ ...query, ...body }).filter(([key]) => !omits.includes(key));
  const args = [
    ...Object.entries(inPath).filter(([key]) => !(key in fields)),
    ...members.filter(([key]) => needs.includes(key)),
    ...(spreads ? [['message', object] as const] : []),
  ];
  const named = members.filter(([key]) => !needs.includes(key) && !(key in { ...sends, ...spreads }));
  return {
    handle,
    name,
    does,
    sends,
    isWrapped: WRAPPED.includes(call.name),
    defaultWaitMs: operation.defaultWaitMs ?? null,
    route: route.replace(/:\w+/g, '{}'),
    args: Object.fromEntries(args),
    inPath: Object.keys(inPath),
    inBody: needs,
    isSpread: spreads !== undefined,
    options: optionsOf(name, Object.fromEntries(named), operation),
    ...resultOf(operation, call),
  };
}

function optionsOf(call: string, fields: Fields, { waits = false }: Operation): RecordShape | null {
  if (Object.keys(fields).length === 0) return waits ? record('WaitOptions', TIMEOUT) : null;
  return record<Fields>(`${capital(call)}Options`, { ...fields, ...(waits && TIMEOUT) });
}

/** A response without a described form is of no use to a test, so the call returns nothing. */
function resultOf({ gives }: Operation, { picks, opens }: Call): Pick<Method, 'result' | 'picks' | 'opens'> {
  const shape = typeof gives === 'object' ? gives : null;
  if (opens !== undefined)
    return { result: null, picks: null, opens: { handle: opens, by: shape && (shape.kind === 'list' ? 'ids' : 'id') } };
  if (picks !== undefined && shape?.kind === 'record')
    return { result: { ...must(shape.fields[picks], `it has ${picks}`), isOptional: false }, picks, opens: null };
  return { result: shape !== null && recordsIn([shape]).length > 0 ? shape : null, picks: null, opens: null };
}

export function capital(name: string): string {
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
}

/** The expressions for the route's placeholders, separated by commas. */
export function pathOf({ inPath, args }: Method, field: Spelling, argument: Spelling): string {
  return inPath.map((name) => (name in args ? argument(name) : field(name))).join(', ');
}

type Spelling = (name: string) => string;
