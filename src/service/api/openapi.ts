/** Describes the table of operations in OpenAPI 3.1. */
import { must } from '../../errors/assert.js';
import { declaredFor, labelOf, type DeclaredArguments } from '../../text/call-arguments.js';
import { schemasOf } from '../../typed/calls/arguments.js';
import { callNamesOf } from '../../typed/calls/methods.js';
import type { ArgumentOptions, StateMachineDefinition } from '../../typed/definition.js';
import type { ErrorBody } from '../requests/error-response.js';
import { findMovedArguments } from '../requests/named-arguments.js';
import { describeArguments } from '../results/declared-arguments.js';
import { ArgumentSchemas } from './argument-schemas.js';
import { OPERATIONS, parametersOf, SUBJECTS, type Operation } from './operations.js';
import {
  boolean,
  requestId,
  object,
  record,
  recordsIn,
  string,
  described,
  int32,
  type Fields,
  type Shape,
} from './shape.js';

const FAILURE = record<ErrorBody>('Failure', {
  error: record<ErrorBody['error']>('Error', { code: string, message: string, retryable: boolean, details: object }),
});
const TIMEOUT = {
  'Conclave-Timeout-Ms': described({ ...int32, limits: { minimum: 1 } }, 'How long the client waits for the response.'),
};

const CALL_ROUTE = 'POST /v1/calls/:name';
const CALL = must(OPERATIONS.get(CALL_ROUTE), CALL_ROUTE);
const CALL_HEADERS = {
  'Idempotency-Key': described(requestId, 'With up --idempotency-key, the request id of a call whose body has none.'),
};

const PLAIN = {
  string: { type: 'string' },
  int32: { type: 'integer', format: 'int32' },
  int64: { type: 'integer', format: 'int64' },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  bytes: { type: 'string', contentEncoding: 'base64' },
  any: {},
};

/** Each call in the definition's `args` also gets a path of its own. */
export function openApiDocument(version: string, definition?: ArgumentOptions | null): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const [subject, operations] of Object.entries(SUBJECTS)) {
    for (const [route, operation] of Object.entries(operations)) {
      const [method = '', path = ''] = route.split(' ');
      const operationId = route
        .toLowerCase()
        .replace(/ (?:\/v1)?/, '')
        .replace(/\W+(.)/g, (_, first: string) => first.toUpperCase());
      (paths[path.replace(/:(\w+)/g, '{$1}')] ??= {})[method.toLowerCase()] = {
        operationId,
        tags: [subject],
        ...withDescription(path, operation),
      };
    }
  }
  const schemas = new ArgumentSchemas();
  const { args } = describeArguments(definition ?? {});
  for (const [name, declared] of Object.entries(definition?.args ?? {}))
    Object.assign(paths, callPath(name, args, schemas.asTuple(callId(name), declared)));
  return documentOf({ title: 'Conclave', version }, paths, [...OPERATIONS.values()], schemas);
}

/** Only the calls of the version in force, with their arguments by name wherever the service takes names. */
export function callsDocument(definition: StateMachineDefinition, inForce: StateMachineDefinition): object {
  const paths = {};
  const schemas = new ArgumentSchemas();
  const { args } = describeArguments(inForce);
  for (const name of callNamesOf(inForce)) {
    const declared = schemasOf(inForce, name);
    const form = findMovedArguments(definition, inForce, name).length === 0 ? 'byName' : 'asTuple';
    Object.assign(paths, callPath(name, args, declared && schemas[form](callId(name), declared)));
  }
  return documentOf({ title: inForce.name, version: `${inForce.version ?? 1}` }, paths, [CALL], schemas);
}

function documentOf(info: object, paths: object, operations: Operation[], { components }: ArgumentSchemas): object {
  const shapes = operations.flatMap(({ body = {}, gives }) => [
    ...Object.values(body),
    ...(typeof gives === 'object' ? [gives] : []),
  ]);
  const schemas = recordsIn([...shapes, FAILURE]).map(({ name, fields }) => {
    const required = Object.keys(fields).filter((field) => fields[field]?.isOptional !== true);
    return [name, objectOf(fields, required)] as const;
  });
  return {
    openapi: '3.1.0',
    info,
    // Only a service that was started with a token needs one.
    security: [{}, { token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { ...Object.fromEntries(schemas), ...components },
    },
  };
}

function callId(name: string): string {
  return `call_${name.replaceAll(/\W/g, (other) => `-${other.charCodeAt(0)}-`)}`;
}

/** `args`: the schema of that field in the body. A call that declares no arguments takes any array. */
function callPath(
  name: string,
  all: DeclaredArguments | undefined,
  args: object = { type: 'array', items: {} },
): object {
  const declared = declaredFor(name, all);
  const path = `/v1/calls/${encodeURIComponent(name)}`;
  const required = declared?.some(({ optional }) => !optional) ?? false;
  const schema = { ...objectOf(CALL.body ?? {}, required ? ['args'] : [], { args }), additionalProperties: false };
  const post = {
    operationId: callId(name),
    tags: Object.entries(SUBJECTS).flatMap(([subject, operations]) => (CALL_ROUTE in operations ? subject : [])),
    ...withDescription(path, { ...CALL, does: `runs ${name}(${declared?.map(labelOf).join(', ') ?? '…'})` }),
    requestBody: { required, content: { 'application/json': { schema } } },
  };
  return { [path]: { post } };
}

function withDescription(path: string, operation: Operation): object {
  const { does, query = {}, body, needs = [], isPassedOn = false, waits = false, gives, status = 200 } = operation;
  const parameters = (fields: Fields, place: string): object[] =>
    Object.entries(fields).map(([name, shape]) => {
      return { name, in: place, required: place === 'path', schema: schemaOf(shape) };
    });
  const json = (schema: object): object => ({ 'application/json': { schema } });
  const content = typeof gives === 'object' ? json(schemaOf(gives)) : { [gives ?? '']: {} };
  return {
    summary: `${does.charAt(0).toUpperCase()}${does.slice(1)}.`,
    parameters: [
      ...parameters(parametersOf(path), 'path'),
      ...parameters(query, 'query'),
      ...parameters(waits ? TIMEOUT : {}, 'header'),
      ...parameters(body === CALL.body ? CALL_HEADERS : {}, 'header'),
    ],
    ...(body && {
      requestBody: {
        required: needs.length > 0,
        content: json({ ...objectOf(body, needs), additionalProperties: isPassedOn }),
      },
    }),
    responses: {
      ...(gives === undefined ? { 204: { description: 'Done.' } } : { [status]: { description: 'Done.', content } }),
      default: { description: 'Refused, or failed.', content: json(schemaOf(FAILURE)) },
    },
  };
}

function objectOf(fields: Fields, required: readonly string[], replaced: object = {}): object {
  const properties = Object.entries(fields).map(([name, shape]) => [name, schemaOf(shape)] as const);
  return { type: 'object', properties: { ...Object.fromEntries(properties), ...replaced }, required };
}

function schemaOf(shape: Shape): object {
  const schema = shape.isNullable === true ? { anyOf: [formOf(shape), { type: 'null' }] } : formOf(shape);
  return shape.about === undefined ? schema : { ...schema, description: shape.about };
}

function formOf(shape: Shape): object {
  switch (shape.kind) {
    case 'enum':
      return { type: 'string', enum: shape.words };
    case 'list':
      return { type: 'array', items: schemaOf(shape.of) };
    case 'map':
      return { type: 'object', additionalProperties: schemaOf(shape.of) };
    case 'either':
      return { anyOf: shape.choices.map(schemaOf) };
    case 'record':
      return { $ref: `#/components/schemas/${shape.name}` };
    default:
      return { ...PLAIN[shape.kind], ...shape.limits };
  }
}
