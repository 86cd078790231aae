/** Writes the calls for Node. */
import type { Fields, RecordShape, Shape } from '../../service/api/shape.ts';
import { capital, listOptions, listResults, NOTICE, pathOf, type Handle, type Method } from './calls.ts';

const PLAIN = {
  string: 'string',
  bytes: 'string',
  int32: 'number',
  int64: 'number',
  number: 'number',
  boolean: 'boolean',
  any: 'unknown',
};

/**
 * The parameters of the library's signature, where it differs from the launchers'. `node/client/arguments.ts`
 * translates each.
 */
const LIBRARY_FORMS: Readonly<Record<string, string>> = {
  moveLeader: 'topicPartition: { topic: string; partition: number }, brokerId?: number',
  moveCoordinator: 'target: { group: string } | { transactionalId: string }, brokerId?: number',
  evictMember: 'groupId: string, member?: string',
  requests: 'api?: string',
  setFaults: 'faults: SetFaultsOptions, options?: CutOptions',
  createTopic: 'name: string, spec: CreateTopicOptions, options?: WaitOptions',
  listPartitions: 'topic: string, options?: WaitOptions',
  electLeaders: "kind: 'preferred' | 'unclean', partitions?: ElectLeadersOptions['partitions'], options?: WaitOptions",
};
const READING = "{ consistency?: 'linearizable' | 'local' }";
/** Options of the library that only Node's launcher takes. Elsewhere they would change the types of released calls. */
const LIBRARY_OPTIONS: Readonly<Record<string, string>> = {
  reset: '{ rejoinTimeoutMs?: number }',
  consumerGroups: READING,
  rebalances: READING,
  disturbRequests: "Pick<RequestFault, 'when' | 'hold'>",
  addNode: 'WaitOptions & { regionOf?: number }',
  removeNode: 'WaitOptions',
  transferLeadership: 'WaitOptions',
  takeSnapshot: 'WaitOptions',
  restart: 'WaitOptions',
};

export function nodeCalls(handles: readonly Handle[]): string {
  const head = `/** ${NOTICE} */
import type { RequestFault } from '../../../index.ts';
import { checkArguments, fromLibrary } from './arguments.ts';
import { hideOwnFrames } from './caller-stack.ts';
import type { Client } from './client.ts';`;
  const declarations = [
    ...listResults(handles).map((shape) => interfaceOf(shape, false)),
    ...listOptions(handles).map((shape) => interfaceOf(shape, true)),
    ...handles.map((handle) => handleClass(handle, handles)),
  ];
  return `${[head, ...declarations].join('\n\n')}\n`;
}

export function nodeWaits(handles: readonly Handle[]): string {
  const rows = handles
    .flatMap(({ methods }) => methods)
    .flatMap(({ route, defaultWaitMs }) => (defaultWaitMs === null ? [] : [`  '${route}': ${defaultWaitMs},\n`]));
  return `/** ${NOTICE} */

/** The routes that wait for the tested code, with the time that the service allows by default. */
export const DEFAULT_WAITS_MS: Readonly<Record<string, number>> = {
${[...new Set(rows)].join('')}};
`;
}

function typeOf(shape: Shape, isGiven: boolean): string {
  const orNull = shape.isNullable === true ? ' | null' : '';
  const inner = (of: Shape): string => typeOf(of, isGiven);
  switch (shape.kind) {
    case 'enum':
      return shape.words.map((word) => `'${word}'`).join(' | ') + orNull;
    case 'list':
      return `${isGiven ? 'ReadonlyArray' : 'Array'}<${inner(shape.of)}>${orNull}`;
    case 'map':
      return `Record<string, ${inner(shape.of)}>${orNull}`;
    case 'either':
      return shape.choices.map(inner).join(' | ');
    case 'record':
      return isGiven ? 'object' : shape.name + orNull;
    default:
      return PLAIN[shape.kind] + orNull;
  }
}

function interfaceOf({ name, fields }: RecordShape, isGiven: boolean): string {
  const lines = Object.entries(fields).flatMap(([field, shape]) => [
    ...(shape.about === undefined ? [] : [`  /** ${shape.about} */`]),
    `  ${field}${isGiven || shape.isOptional === true ? '?' : ''}: ${typeOf(shape, isGiven)}${isGiven && field === 'time' ? ' | Date' : ''};`,
    ...(isGiven && field === 'timeoutMs'
      ? ['  /** Ends the call with the error Aborted. */', '  signal?: AbortSignal;']
      : []),
  ]);
  return [`export interface ${name} {`, ...lines, '}'].join('\n');
}

function parameters(fields: Fields): string[] {
  return Object.entries(fields).map(([name, shape]) => `${name}: ${typeOf(shape, true)}`);
}

function handleClass({ name, about, fields, methods, isExtended }: Handle, all: readonly Handle[]): string {
  const state = ['protected readonly client: Client;', ...parameters(fields).map((field) => `readonly ${field};`)];
  const start = [
    `constructor(${['client: Client', ...parameters(fields)].join(', ')}) {`,
    ...['client', ...Object.keys(fields)].map((field) => `  this.${field} = ${field};`),
    '}',
  ];
  const getters = all
    .filter((other) => name === 'cluster' && !other.isOpened && !other.isExtended)
    .map((other) => [
      `/** ${other.about} */`,
      `${other.name}(${parameters(other.fields).join(', ')}): ${capital(other.name)} {`,
      `  checkArguments('${other.name}(${Object.keys(other.fields).join(', ')})', arguments);`,
      `  return new ${capital(other.name)}(${['this.client', ...Object.keys(other.fields)].join(', ')});`,
      '}',
    ]);
  const blocks = [['static {', '  hideOwnFrames(this);', '}'], state, start, ...getters, ...methods.map(methodLines)];
  const body = blocks.map((lines) => lines.map((line) => `  ${line}`).join('\n')).join('\n\n');
  return `/** ${about} */\nexport class ${capital(name)}${isExtended ? 'Calls' : ''} {\n${body}\n}`;
}

function methodLines(method: Method): string[] {
  const { name, does, route, args, inBody, options, sends } = method;
  const optionTypes = [options?.name, LIBRARY_OPTIONS[name]].filter((type) => type !== undefined).join(' & ');
  const taken = [...parameters(args), ...(optionTypes === '' ? [] : [`options?: ${optionTypes}`])].join(', ');
  const fields = [
    ...(optionTypes === '' ? [] : ['...options']),
    ...(method.isSpread ? ['...message'] : []),
    ...inBody,
    ...Object.entries(sends).map(([field, value]) => `${field}: ${String(value)}`),
  ];
  const path = pathOf(method, (field) => `this.${field}`, String);
  const body = fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
  const call = (type: string): string => `await this.client.call<${type}>('${route}', [${path}], ${body})`;
  const [type, ...statements] = returned(method, call);
  const [head, ...checks] = opening(method, taken, optionTypes, `Promise<${type}>`);
  return [`/** ${capital(does)}. */`, ...head, ...[...checks, ...statements].map((line) => `  ${line};`), '}'];
}

/** The lines that declare the method, and then the statements that check its arguments. */
function opening(method: Method, taken: string, optionTypes: string, type: string): [head: string[], ...string[]] {
  const { name, args, options } = method;
  // Node's launcher returns the library's message type, so reading messages is hand-written too.
  if (method.isWrapped || name === 'messages') return [[`protected async ${name}Encoded(${taken}): ${type} {`]];
  const names = [...Object.keys(args), ...(optionTypes === '' ? [] : ['options'])].join(', ');
  const waits = optionTypes.includes('WaitOptions') || options?.fields['timeoutMs'] !== undefined;
  const check = (given: string): string => `checkArguments('${name}(${names})', ${given}${waits ? ", 'waits'" : ''})`;
  const form = LIBRARY_FORMS[name];
  if (form === undefined) return [[`async ${name}(${taken}): ${type} {`], check('arguments')];
  // Types that are derived from a method use its last overload.
  const head = [`${name}(${form}): ${type};`, `/** ${capital(method.does)}. */`, `${name}(${taken}): ${type};`];
  return [
    [...head, `async ${name}(...given: unknown[]): ${type} {`],
    `const taken = fromLibrary.${name}(given)`,
    check('taken'),
    `const [${names}] = taken as [${taken}]`,
  ];
}

function returned({ result, picks, opens }: Method, call: (type: string) => string): [type: string, ...string[]] {
  if (opens !== null) {
    const type = capital(opens.handle);
    const handle = `new ${type}(this.client, id)`;
    if (opens.by === 'ids') return [`${type}[]`, `return (${call('{ id: number }[]')}).map(({ id }) => ${handle})`];
    if (opens.by === 'id') return [type, `const { id } = ${call('{ id: number }')}`, `return ${handle}`];
    return [type, call('unknown'), `return new ${type}(this.client)`];
  }
  if (result === null) return ['void', call('unknown')];
  const type = typeOf(result, false);
  return [type, picks === null ? `return ${call(type)}` : `return (${call(`{ ${picks}: ${type} }`)}).${picks}`];
}
