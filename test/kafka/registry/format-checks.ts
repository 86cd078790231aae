/** What the tests of the formats share. */
import * as assert from 'uvu/assert';
import { InvalidSchema, type ParsedSchema, type SchemaSource } from '../../../src/kafka/registry/formats/format.ts';

export function sourceOf(schema: string, references: Readonly<Record<string, string>> = {}): SchemaSource {
  return { schema, references: Object.keys(references), resolved: new Map(Object.entries(references)) };
}

export function assertRefused(act: () => unknown, kind: new () => Error, message: RegExp): void {
  let thrown: unknown;
  try {
    act();
  } catch (error) {
    thrown = error;
  }
  assert.ok(thrown instanceof kind, `expected ${kind.name} with ${String(message)}, but got ${String(thrown)}`);
  assert.match(thrown.message, message);
}

/** Such as "strict: the reason" for the first flaw, "unreadable: the reason", or "" for none. */
export function validationErrorOf(parse: () => ParsedSchema): string {
  try {
    const [validationError] = parse().findValidationErrors();
    return validationError === undefined ? '' : `${validationError.refused}: ${validationError.reason}`;
  } catch (error) {
    if (error instanceof InvalidSchema) return `unreadable: ${error.message}`;
    throw error;
  }
}

export function repeat(count: number, write: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => write(index)).join('');
}
