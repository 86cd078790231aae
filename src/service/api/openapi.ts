/** Describes the table of operations in OpenAPI 3.1. */
import { must } from '../../errors/assert.js';
import { labelOf, type DeclaredArgument } from '../../text/call-arguments.js';
import type { ArgumentOptions } from '../../typed/definition.js';
import type { ErrorBody } from '../requests/error-response.js';
import { describeArguments } from '../results/declared-arguments.js';
import { argumentsSchema, type ArgumentsSchema } from './argument-schemas.js';
import { OPERATIONS, parametersOf, SUBJECTS, type Operation } from './operations.js';
import { boolean, object, record, recordsIn, string, described, int32, type Fields, type Shape } from './shape.js';

const FAILURE = record<ErrorBody>('Failure', {
  error: record<ErrorBody['error']>('Error', { code: string, message: string, retryable: boolean, details: object }),
});
const TIMEOUT = { 'Conclave-Timeout-Ms': described(int32, 'How long the client waits for the response.') };

const CALL_HEADERS = {
  'Idempotency-Key': described(string, 'With up --idempotency-key, the request id of a call whose body has none.'),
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
  const calls = Object.entries(describeArguments(definition ?? {}).args ?? {}).map(describeCall);
  for (const { path, post } of calls) paths[path] = { post };
  const shapes = [...OPERATIONS.values()].flatMap(({ body = {}, gives }) => [
    ...Object.values(body),
    ...(typeof gives === 'object' ? [gives] : []),
  ]);
  const schemas = recordsIn([...shapes, FAILURE]).map(({ name, fields }) => {
    const required = Object.keys(fields).filter((field) => fields[field]?.isOptional !== true);
    return [name, objectOf(fields, required)] as const;
  });
  return {
    openapi: '3.1.0',
    info: { title: 'Conclave', version },
    // Only a service that was started with a token needs one.
    security: [{}, { token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: Object.fromEntries([...schemas, ...calls.flatMap(({ components }) => components)]),
    },
  };
}

function describeCall([name, declared]: [string, readonly DeclaredArgument[]]): Pick<ArgumentsSchema, 'components'> & {
  path: string;
  post: object;
} {
  const route = 'POST /v1/calls/:name';
  const operation = must(OPERATIONS.get(route), route);
  const path = `/v1/calls/${encodeURIComponent(name)}`;
  const operationId = `call_${name.replaceAll(/\W/g, (other) => `-${other.charCodeAt(0)}-`)}`;
  const { schema: args, components } = argumentsSchema(operationId, declared);
  const required = args.minItems > 0;
  const schema = { ...objectOf(operation.body ?? {}, required ? ['args'] : [], { args }), additionalProperties: false };
  const post = {
    operationId,
    tags: Object.entries(SUBJECTS).flatMap(([subject, operations]) => (route in operations ? subject : [])),
    ...withDescription(path, { ...operation, does: `runs ${name}(${declared.map(labelOf).join(', ')})` }),
    requestBody: { required, content: { 'application/json': { schema } } },
  };
  return { path, post, components };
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
      ...parameters(path.startsWith('/v1/calls/') ? CALL_HEADERS : {}, 'header'),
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
      return PLAIN[shape.kind];
  }
}
