/** Compares two rules without `allOf`, `anyOf` and `oneOf`: their types, and the keywords of the types that both allow. */
import { validate } from '@cfworker/json-schema';
import { compareArrays, compareObjects } from './compare-members.js';
import { finding, ifIncompatible, undecided, type Findings, type Pair } from './findings.js';
import { BOUNDS, keyOf, type Rule } from './rule.js';

const ALL_TYPES = ['null', 'boolean', 'object', 'array', 'number', 'string'];

export function compareValues(pair: Pair): Findings {
  const { writer, reader, comparer } = pair;
  comparer.spend((writer.enum?.length ?? 0) / 10);
  const types = typesOf(writer);
  const mismatch = compareTypes(types, pair);
  if (mismatch.some(({ errorType }) => errorType === 'TYPE_CHANGED')) return mismatch;
  const has = (...names: string[]): boolean => names.some((name) => types.includes(name));
  return [
    mismatch,
    compareEnums(pair),
    has('number', 'integer') ? [...compareBounds('number', pair), ...compareMultiples(writer, reader)] : [],
    has('string') ? [...compareBounds('string', pair), ...comparePatterns(writer, reader)] : [],
    has('array') ? [...compareBounds('array', pair), ...compareArrays(pair), ...demandSame(['contains'], pair)] : [],
    has('object')
      ? [...compareBounds('object', pair), ...compareObjects(pair), ...demandSame(['propertyNames'], pair)]
      : [],
    compareNegations(pair),
    demandSame(['if', 'then', 'else'], pair),
  ].flat();
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

function allows(types: readonly string[], type: string): boolean {
  return types.includes(type) || (type === 'integer' && types.includes('number'));
}

function typesOf({ type = ALL_TYPES, enum: values }: Rule): readonly string[] {
  return values === undefined ? type : [...new Set(values.map(typeOf))].filter((one) => allows(type, one));
}

function compareTypes(types: readonly string[], { writer, reader }: Pair): Findings {
  const { type: allowed = ALL_TYPES } = reader;
  const lost = types.filter((type) => !allows(allowed, type));
  if (lost.length === 0) return [];
  const text = `the writer allows ${lost.join(', ')}, but the reader only ${allowed.join(', ')}`;
  if (lost.join() === 'number' && allowed.includes('integer')) return finding('TYPE_NARROWED', reader, text);
  const isShorter = allowed.length > 1 && allowed.length < (writer.type?.length ?? 0);
  return finding(isShorter ? 'SUM_TYPE_NARROWED' : 'TYPE_CHANGED', reader, text);
}

function compareEnums({ writer, reader, comparer }: Pair): Findings {
  if (reader.enum === undefined) return [];
  if (writer.enum === undefined)
    return finding('TYPE_CHANGED', reader, 'the reader allows only listed values, unlike the writer');
  const [written, allowed] = [new Set(writer.enum.map(keyOf)), new Set(reader.enum.map(keyOf))];
  comparer.spend([...written, ...allowed].reduce((steps, key) => steps + 0.1 + key.length / 100, 0));
  const lost = [...written].find((key) => !allowed.has(key));
  if (lost === undefined) return [];
  const errorType = [...allowed].every((key) => written.has(key)) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED';
  return finding(errorType, reader, `the reader lacks the writer's value ${lost.slice(0, 100)}`);
}

function compareBounds(type: keyof typeof BOUNDS, { writer, reader }: Pair): Findings {
  return BOUNDS[type].flatMap((keyword) => {
    const [written, limit] = [writer[keyword], reader[keyword]];
    // A new `contains` is undecided, whatever its bounds are.
    if (limit === undefined || (keyword.endsWith('Contains') && writer.contains === undefined)) return [];
    const name = keyword.replace(/[A-Z]/, '_$&').toUpperCase();
    const text = `${keyword} is ${limit} in the reader, but ${written ?? 'absent'} in the writer`;
    if (written === undefined) return finding(`${name}_ADDED`, reader, text);
    if (name.includes('MAX')) return limit < written ? finding(`${name}_DECREASED`, reader, text) : [];
    return limit > written ? finding(`${name}_INCREASED`, reader, text) : [];
  });
}

function compareMultiples({ multipleOf: written }: Rule, reader: Rule): Findings {
  // The validator divides decimal digits, so that 0.3 is a multiple of 0.1.
  const isMultiple = (value: number, multipleOf: number): boolean =>
    validate(value, { multipleOf }, '2020-12', {}).valid;
  const { multipleOf } = reader;
  if (multipleOf === undefined) return [];
  const text = `multipleOf is ${multipleOf} in the reader, but ${written ?? 'absent'} in the writer`;
  if (written === undefined) return finding('MULTIPLE_OF_ADDED', reader, text);
  if (isMultiple(written, multipleOf)) return [];
  return finding(isMultiple(multipleOf, written) ? 'MULTIPLE_OF_EXPANDED' : 'MULTIPLE_OF_CHANGED', reader, text);
}

function comparePatterns(writer: Rule, reader: Rule): Findings {
  if (reader.pattern === undefined || reader.pattern === writer.pattern) return [];
  const errorType = writer.pattern === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED';
  return finding(errorType, reader, 'the reader has a pattern that the writer lacks');
}

function compareNegations({ writer, reader, comparer }: Pair): Findings {
  if (reader.not === undefined) return [];
  const explain = (): Findings =>
    finding('NOT_TYPE_EXTENDED', reader, 'the reader excludes more with not than the writer');
  return writer.not === undefined ? explain() : ifIncompatible(comparer.compare(reader.not, writer.not), explain);
}

/** For keywords whose changes are not understood. The reader may drop them, or keep them as they are. */
function demandSame(
  keywords: readonly ('if' | 'then' | 'else' | 'contains' | 'propertyNames')[],
  pair: Pair,
): Findings {
  const { writer, reader, comparer } = pair;
  const isKept = keywords.every((keyword) => {
    const [written, read] = [writer[keyword], reader[keyword]];
    return read === undefined || (written !== undefined && comparer.isSame(written, read));
  });
  return isKept ? [] : undecided(reader, keywords.join('/'));
}
