/** Writes the calls for Go. `gofmt` lays them out. */
import type { Fields, RecordShape, Shape } from '../../service/api/shape.ts';
import { capital, listOptions, listResults, NOTICE, pathOf, type Handle, type Method } from './calls.ts';
import { majorOf } from '../../cli/same-major.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

const PLAIN = {
  string: 'string',
  enum: 'string',
  int32: 'int',
  int64: 'int64',
  number: 'float64',
  boolean: 'bool',
  bytes: '[]byte',
  any: 'any',
  either: 'any',
};

export function goCalls(handles: readonly Handle[]): string {
  const declarations = [
    `const majorVersion = "${majorOf(packageVersion())}"`,
    ...listResults(handles).map((shape) => struct(shape, 'is a result of a call', '')),
    ...listOptions(handles).map((shape) => struct(shape, 'holds the options of a call', ',omitempty')),
    ...handles.filter(({ name }) => name !== 'cluster').map(handleType),
    ...handles.flatMap((handle) => handle.methods.map((method) => methodOf(handle, method))),
  ];
  return `// ${NOTICE}\n\npackage conclavetest\n\n${declarations.join('\n\n')}\n`;
}

function local(name: string): string {
  return name.replace(/Id(?=s?$)/, 'ID');
}

export function exported(name: string): string {
  return capital(local(name)).replace(/^(Id|Api|Acl|Isr)(?=s?$)/, (initials) => initials.toUpperCase());
}

/**
 * A value is a pointer if it may be null, or is optional and its zero value has a meaning. An absent string is empty.
 */
function typeOf(shape: Shape, isOptional = false): string {
  if ('of' in shape) return `${shape.kind === 'list' ? '[]' : 'map[string]'}${typeOf(shape.of)}`;
  const type = shape.kind === 'record' ? shape.name : PLAIN[shape.kind];
  const isPointer = shape.isNullable === true || (isOptional && shape.isZeroMeant === true);
  return isPointer && !['string', '[]byte', 'any'].includes(type) ? `*${type}` : type;
}

function parameters(fields: Fields): string[] {
  return Object.entries(fields).map(([name, shape]) => `${local(name)} ${typeOf(shape)}`);
}

function struct({ name, fields: members }: RecordShape, about: string, tag: string): string {
  const fields = Object.entries(members).flatMap(([field, shape]) => [
    ...(shape.about === undefined ? [] : [`// ${shape.about}`]),
    `${exported(field)} ${typeOf(shape, tag !== '' || shape.isOptional)} \`json:"${field}${tag}"\``,
  ]);
  return [`// ${name} ${about}.`, `type ${name} struct {`, ...fields, '}'].join('\n');
}

function handleType({ name, about, fields, isOpened }: Handle): string {
  const type = capital(name);
  const comment = `${about.charAt(0).toLowerCase()}${about.slice(1)}`;
  const members = Object.entries(fields).map(([field, shape]) => `${exported(field)} ${typeOf(shape)}`);
  const getter = [
    `\n// ${type} returns ${comment}`,
    `func (h *Cluster) ${type}(${parameters(fields).join(', ')}) ${type} {`,
    `return ${type}{${['h.client', ...Object.keys(fields)].join(', ')}}\n}`,
  ];
  const declaration = [`// ${type} stands for ${comment}`, `type ${type} struct {`, 'client *client', ...members, '}'];
  return [...declaration, ...(isOpened ? [] : getter)].join('\n');
}

function methodOf(handle: Handle, method: Method): string {
  const { name, does, route, args, inBody, options, sends, isWrapped } = method;
  const fields = [
    ...inBody.map((field) => `"${field}": ${field}`),
    ...Object.entries(sends).map(([field, value]) => `"${field}": ${String(value)}`),
  ];
  const path = pathOf(method, (field) => `h.${exported(field)}`, local);
  const body = method.isSpread ? 'message' : `members{${fields.join(', ')}}`;
  const request = `request{"${route}", []any{${path}}, ${body}, ${options ? 'options' : 'nil'}}`;
  const [types, ...statements] = returned(method, (type) => `call[${type}](h.client, ${request})`);
  const taken = [...parameters(args), ...(options ? [`options ...${options.name}`] : [])];
  const receiver = handle.name === 'cluster' ? '*Cluster' : capital(handle.name);
  const own = isWrapped ? name : exported(name);
  return [`// ${own} ${does}.`, `func (h ${receiver}) ${own}(${taken.join(', ')}) ${types} {`, ...statements, '}'].join(
    '\n',
  );
}

function returned({ result, picks, opens }: Method, call: (type: string) => string): [types: string, ...string[]] {
  if (opens !== null) {
    const type = capital(opens.handle);
    if (opens.by === null) return [`(${type}, error)`, `_, err := ${call('any')}`, `return ${type}{h.client}, err`];
    if (opens.by === 'id')
      return [`(${type}, error)`, `got, err := ${call('struct{ ID int }')}`, `return ${type}{h.client, got.ID}, err`];
    const attach = 'for at := range all {\nall[at].client = h.client\n}';
    return [`([]${type}, error)`, `all, err := ${call(`[]${type}`)}`, attach, 'return all, err'];
  }
  if (result === null) return ['error', `_, err := ${call('any')}`, 'return err'];
  const type = typeOf(result);
  if (picks === null) return [`(${type}, error)`, `return ${call(type)}`];
  const field = exported(picks);
  return [`(${type}, error)`, `got, err := ${call(`struct{ ${field} ${type} }`)}`, `return got.${field}, err`];
}
