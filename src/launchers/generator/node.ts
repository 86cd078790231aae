/** Writes the calls for Node. */
import type { Members, RecordShape, Shape } from '../../service/api/shape.js';
import { capital, listOptions, listResults, NOTICE, pathOf, type Handle, type Method } from './calls.js';

const PLAIN = {
  text: 'string',
  bytes: 'string',
  whole: 'number',
  long: 'number',
  number: 'number',
  flag: 'boolean',
  any: 'unknown',
};

export function nodeCalls(handles: readonly Handle[]): string {
  const head = `/** ${NOTICE} */
import { hideOwnFrames } from './caller-stack.js';
import type { Client } from './client.js';`;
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
    case 'word':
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

function interfaceOf({ name, members }: RecordShape, isGiven: boolean): string {
  const lines = Object.entries(members).flatMap(([member, shape]) => [
    ...(shape.about === undefined ? [] : [`  /** ${shape.about} */`]),
    `  ${member}${isGiven || shape.isOptional === true ? '?' : ''}: ${typeOf(shape, isGiven)};`,
  ]);
  return [`export interface ${name} {`, ...lines, '}'].join('\n');
}

function parameters(members: Members): string[] {
  return Object.entries(members).map(([name, shape]) => `${name}: ${typeOf(shape, true)}`);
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
      `  return new ${capital(other.name)}(${['this.client', ...Object.keys(other.fields)].join(', ')});`,
      '}',
    ]);
  const blocks = [['static {', '  hideOwnFrames(this);', '}'], state, start, ...getters, ...methods.map(methodLines)];
  const body = blocks.map((lines) => lines.map((line) => `  ${line}`).join('\n')).join('\n\n');
  return `/** ${about} */\nexport class ${capital(name)}${isExtended ? 'Calls' : ''} {\n${body}\n}`;
}

function methodLines(method: Method): string[] {
  const { name, does, route, args, inBody, options, sends } = method;
  const taken = [...parameters(args), ...(options ? [`options?: ${options.name}`] : [])];
  const members = [
    ...(options ? ['...options'] : []),
    ...(method.isSpread ? ['...message'] : []),
    ...inBody,
    ...Object.entries(sends).map(([member, value]) => `${member}: ${String(value)}`),
  ];
  const path = pathOf(method, (field) => `this.${field}`, String);
  const body = members.length === 0 ? '{}' : `{ ${members.join(', ')} }`;
  const call = (type: string): string => `await this.client.call<${type}>('${route}', [${path}], ${body})`;
  const [type, ...statements] = returned(method, call);
  // Node's messages are those of the library, so they are read by hand too.
  const own = method.isWrapped || name === 'messages' ? `protected async ${name}Encoded` : `async ${name}`;
  return [
    `/** ${capital(does)}. */`,
    `${own}(${taken.join(', ')}): Promise<${type}> {`,
    ...statements.map((statement) => `  ${statement};`),
    '}',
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
