/** Checks a definition's `results`, and a result against them. No real call runs these schemas. */
import { invalid } from '../../base/errors/errors.ts';
import { unknownName } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import type { AnyDefinition, ResultOptions, StandardSchema } from '../definition.ts';
import { toJsonValue } from '../values/json-value.ts';
import { isSchema, runSchema } from './arguments.ts';
import { callNamesOf } from './methods.ts';

/** Throws `InvalidArgument`. */
export function checkDeclaredResults(definition: AnyDefinition): void {
  const { results = {} } = definition;
  if (!isObject(results) || isSchema(results))
    throw invalid('results must be an object with a schema for each call, as in: { balance: z.number() }');
  const calls = callNamesOf(definition);
  for (const [call, schema] of Object.entries(results)) {
    if (!calls.includes(call)) throw invalid(`results: ${unknownName(call, calls, 'command or query')}`);
    if (!isSchema(schema))
      throw invalid(`results.${call} must be a Standard Schema, such as one of zod, valibot or ArkType.`);
  }
}

/** Undefined if the call declares none. */
export function resultSchemaOf({ results }: ResultOptions, call: string): StandardSchema | undefined {
  return results !== undefined && Object.hasOwn(results, call) ? results[call] : undefined;
}

/** Such a result may be null, which is the JSON form of undefined. */
export function acceptsUndefined(schema: StandardSchema): boolean {
  return typeof runSchema('result', schema, undefined) !== 'string';
}

/**
 * A clause on why the JSON form of `result` does not match the call's schema, or null. Like the OpenAPI document, it
 * allows every value that the schema accepts, even with fields that the schema would remove.
 */
export function findResultProblem(definition: ResultOptions, call: string, result: unknown): string | null {
  const schema = resultSchemaOf(definition, call);
  if (schema === undefined) return null;
  const value = toJsonValue(result);
  if (value === null && acceptsUndefined(schema)) return null;
  const checked = runSchema('result', schema, value);
  return typeof checked === 'string' ? checked : null;
}
