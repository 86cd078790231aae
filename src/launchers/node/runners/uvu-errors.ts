/** Converts whatever a test throws to an error that uvu can format. uvu expects a string in every field. */
import { inspect } from 'node:util';

type Fields = Readonly<Record<string, unknown>>;

export function printableError(thrown: unknown): Error {
  try {
    const fields = thrown as Fields;
    const { message, stack, operator } = fields;
    if (typeof message === 'string') {
      const copied = { stack: stringOrEmpty(stack), operator: stringOrEmpty(operator), details: detailsOf(fields) };
      return Object.assign(new Error(message), copied);
    }
  } catch {
    // The value is null or undefined, or one of its getters throws.
  }
  return Object.assign(new Error(`The test threw ${describe(thrown)}`), { stack: '' });
}

/** uvu's own comparison for an `AssertionError` throws on many values, such as a BigInt, so this shows both instead. */
function detailsOf({ name, details, actual, expected, generatedMessage }: Fields): string {
  if (stringOrEmpty(name).startsWith('AssertionError') && generatedMessage !== true && actual !== expected)
    return `Expected: ${describe(expected)}\nActual:   ${describe(actual)}`;
  const hasFields = typeof details === 'object' && details !== null && Object.keys(details).length > 0;
  return hasFields ? describe(details) : stringOrEmpty(details);
}

export function describe(value: unknown): string {
  try {
    return inspect(value, { depth: 6 });
  } catch {
    return 'a value that cannot be printed';
  }
}

function stringOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
