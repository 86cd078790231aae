/** Describes the table of operations in OpenAPI 3.1. */
import { must } from '../../base/errors/assert.ts';
import { declaredFor, labelOf, type DeclaredArguments } from '../../base/text/call-arguments.ts';
import { schemasOf } from '../../definitions/calls/arguments.ts';
import { callNamesOf } from '../../definitions/calls/methods.ts';
import { resultSchemaOf } from '../../definitions/calls/results.ts';
import type { StateMachineDefinition } from '../../definitions/definition.ts';
import type { ErrorBody } from '../requests/error-response.ts';
import { findMovedArguments } from '../requests/named-arguments.ts';
import { describeArguments } from '../results/declared-arguments.ts';
import { ArgumentSchemas } from './argument-schemas.ts';
import { OPERATIONS, parametersOf, SUBJECTS, type Operation } from './operations.ts';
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
  type RecordShape,
  type Shape,
} from './shape.ts';

const FAILURE = record<ErrorBody>('Failure', {
  error: record<ErrorBody['error']>('Error', { code: string, message: string, retryable: boolean, details: object }),
});
const TIMEOUT = {
  'Conclave-Timeout-Ms': described({ ...int32, limits: { minimum: 1 } }, 'How long the client waits for the response.'),
};

const CALL_ROUTE = 'POST /v1/calls/:name';
const CALL = must(OPERATIONS.get(CALL_ROUTE), CALL_ROUTE);
const CALL_HEADERS = {
  'Idempotency-Key': described(requestId, 'The request id of a command whose body has none.'),
};

const { waitMs: _waitMs, after: _after, ...COMMAND_PARAMETERS } = CALL.query ?? {};
const TAG = must((CALL.gives as RecordShape).fields['tag'], 'the tag of a result');

/** What a call's own path has in the place of the general route's parts. */
interface CallParts {
  /** The schema of that field in the body. Default: any array. */
  readonly args: object | undefined;
  readonly headers: Fields;
  /** The schema of the response's body. Default: one with any result. */
  readonly response?: object | undefined;
}

const PLAIN = {
  string: { type: 'string' },
  int32: { type: 'integer', format: 'int32' },
  int64: { type: 'integer', format: 'int64' },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  bytes: { type: 'string', contentEncoding: 'base64' },
  any: {},
};

export function openApiDocument(version: string): object {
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
        ...withDescription(path, operation, operation === CALL ? CALL_HEADERS : {}),
      };
    }
  }
  return documentOf({ title: 'Conclave', version }, paths, [...OPERATIONS.values()], {});
}

/** Only the calls of the version in force, with their arguments by name wherever the service takes names. */
export function callsDocument(definition: StateMachineDefinition, inForce: StateMachineDefinition): object {
  const paths = {};
  const schemas = new ArgumentSchemas();
  const { args: all } = describeArguments(inForce);
  // All arguments come first, so that no result takes the name of their components.
  const calls = callNamesOf(inForce).map((name) => {
    const declared = schemasOf(inForce, name);
    const form = findMovedArguments(definition, inForce, name).length === 0 ? 'byName' : 'asTuple';
    return { name, args: declared && schemas[form](callId(name), declared) };
  });
  for (const { name, args } of calls) {
    const isQuery = Object.hasOwn(inForce.queries, name);
    const result = resultSchemaOf(inForce, name);
    const response = result && schemas.asResponse(callId(name), result, isQuery ? { tag: schemaOf(TAG) } : {});
    const headers = isQuery ? {} : CALL_HEADERS;
    Object.assign(paths, callPath(name, inForce, all, { args, headers, response }));
  }
  return documentOf({ title: inForce.name, version: `${inForce.version ?? 1}` }, paths, [CALL], schemas.components);
}

function documentOf(info: object, paths: object, operations: Operation[], components: object): object {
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

function callPath(
  name: string,
  { queries }: StateMachineDefinition,
  all: DeclaredArguments | undefined,
  { args = { type: 'array', items: {} }, headers, response }: CallParts,
): object {
  const declared = declaredFor(name, all);
  const path = `/v1/calls/${encodeURIComponent(name)}`;
  const required = declared?.some(({ optional }) => !optional) ?? false;
  const schema = { ...objectOf(CALL.body ?? {}, required ? ['args'] : [], { args }), additionalProperties: false };
  const does = `runs ${name}(${declared?.map(labelOf).join(', ') ?? '…'})`;
  const operation = { ...CALL, does, ...(!Object.hasOwn(queries, name) && { query: COMMAND_PARAMETERS }) };
  const post = {
    operationId: callId(name),
    tags: Object.entries(SUBJECTS).flatMap(([subject, operations]) => (CALL_ROUTE in operations ? subject : [])),
    ...withDescription(path, operation, headers, response),
    requestBody: { required, content: { 'application/json': { schema } } },
  };
  return { [path]: { post } };
}

function withDescription(path: string, operation: Operation, headers: Fields, response?: object): object {
  const { does, query = {}, body, needs = [], isPassedOn = false, waits = false, gives, status = 200 } = operation;
  const parameters = (fields: Fields, place: string): object[] =>
    Object.entries(fields).map(([name, shape]) => {
      return { name, in: place, required: place === 'path', schema: schemaOf(shape) };
    });
  const json = (schema: object): object => ({ 'application/json': { schema } });
  const content = typeof gives === 'object' ? json(response ?? schemaOf(gives)) : { [gives ?? '']: {} };
  return {
    summary: `${does.charAt(0).toUpperCase()}${does.slice(1)}.`,
    parameters: [
      ...parameters(parametersOf(path), 'path'),
      ...parameters(query, 'query'),
      ...parameters(waits ? TIMEOUT : {}, 'header'),
      ...parameters(headers, 'header'),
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
