/** The defaults of fields: whether they have their types, and how Java spells their numbers. */
import { parseExactJson } from '../../../../base/text/exact-json.ts';
import type { ValidationError } from '../format.ts';
import { isFields, Numeral, type Json } from '../json-text.ts';
import { MAX_DEPTH } from '../limits.ts';
import { isInteger, NOT_FINITE, type AvroType, type Field } from './types.ts';

const isFloating = ({ typeName }: AvroType): boolean => typeName === 'float' || typeName === 'double';

/** As Java's `Double.toString`. Jackson puts what is not finite in quotes. */
export function spellDouble(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  if (Object.is(value, -0)) return '-0.0';
  const isPlain = value === 0 || (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7);
  const text = isPlain ? String(value) : value.toExponential().replace(/e\+?/, 'E');
  return text.includes('.') ? text : text.replace(/E|$/, '.0$&');
}

/** Java takes a string as the default of a `float` or a `double`, if it contains a number. */
export function readDefault(value: Json | undefined, type: AvroType): Json | undefined {
  if (typeof value !== 'string' || !isFloating(type)) return value;
  const digits = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?(?=[df]?$)/i.exec(value.trim())?.[0];
  return digits === undefined ? value : new Numeral(Number(digits).toExponential());
}

export function findDefaultValidationErrors(fields: readonly Field[]): ValidationError[] {
  const fitsLoosely = createValidator(false);
  const fitsInJava = createValidator(true);
  return fields.flatMap(({ name, type, default: value }): ValidationError[] => {
    if (value === undefined || (isFloating(type) && NOT_FINITE.includes(value)) || fitsInJava(type, value)) return [];
    const reason = `the default of the field ${name} does not have the type of that field`;
    if (fitsLoosely(type, value)) return [{ refused: 'strict', reason }];
    return [{ refused: isFloating(type) && typeof value === 'string' ? 'always' : 'validation', reason }];
  });
}

type Fits = (type: AvroType, value: Json | undefined) => boolean;

/**
 * `isExact`: `0.0` is not an int, and `"NaN"` is not a double. Without memoization, nested unions take exponential
 * time.
 */
function createValidator(isExact: boolean): Fits {
  const known = new Map<unknown, Map<AvroType, boolean>>();
  let depth = 0;
  const fits: Fits = (type, value) => {
    const verdicts = known.getOrInsertComputed(value, () => new Map<AvroType, boolean>());
    if (!verdicts.has(type) && depth < 5 * MAX_DEPTH) {
      // A default that needs itself would have no end.
      verdicts.set(type, false);
      depth += 1;
      verdicts.set(type, fitsParts(type, value, fits) ?? fitsSimple(type, value, isExact));
      depth -= 1;
    }
    return verdicts.get(type) === true;
  };
  return fits;
}

/** Undefined: the type has no parts. */
function fitsParts(type: AvroType, value: Json | undefined, fits: Fits): boolean | undefined {
  if (type.typeName === 'union') return type.types.some((branch) => fits(branch, value));
  if (type.typeName === 'array') return Array.isArray(value) && value.every((item) => fits(type.itemsType, item));
  if (type.typeName === 'map') return isFields(value) && value.values().every((item) => fits(type.valuesType, item));
  if (type.typeName !== 'record') return undefined;
  return (
    isFields(value) &&
    type.fields.every((field) => fits(field.type, value.has(field.name) ? value.get(field.name) : field.default))
  );
}

function fitsSimple(type: AvroType, value: Json | undefined, isExact: boolean): boolean {
  const { typeName } = type;
  if (isFloating(type)) return value instanceof Numeral || (!isExact && NOT_FINITE.includes(value));
  if (typeName === 'int' || typeName === 'long')
    return value instanceof Numeral && (value.isInteger || !isExact) && isInteger(parseExactJson(value.text), typeName);
  return typeName === 'null' ? value === null : typeof value === (typeName === 'boolean' ? typeName : 'string');
}

/** Normalizing gives each number the form of its type. It drops an invalid default that is a string or a number. */
export function normalizeDefault(type: AvroType, value: Json): Json | undefined {
  return convert(type, value) ?? (value === null || createValidator(false)(type, value) ? value : undefined);
}

/** In a union, the first branch decides. */
function convert(type: AvroType, value: Json): Json | undefined {
  if (type.typeName === 'union') return type.types[0] && convert(type.types[0], value);
  if (value instanceof Numeral) return convertNumber(type, value);
  if (typeof value === 'string')
    return ['string', 'enum', 'bytes', 'fixed'].includes(type.typeName) ? value : undefined;
  if (Array.isArray(value))
    return value.map((item) => (type.typeName === 'array' ? convert(type.itemsType, item) : item) ?? item);
  return isFields(value) ? convertMembers(type, value) : value;
}

function convertMembers(type: AvroType, members: ReadonlyMap<string, Json>): Json {
  const fields = new Map(type.typeName === 'record' ? type.fields.map((field) => [field.name, field.type]) : []);
  return new Map(
    [...members].map(([key, member]) => {
      const inner = type.typeName === 'map' ? type.valuesType : fields.get(key);
      return [key, (inner && convert(inner, member)) ?? member];
    }),
  );
}

function convertNumber({ typeName }: AvroType, number: Numeral): Numeral | undefined {
  if (typeName === 'int' || typeName === 'long') return number.isInteger ? number : undefined;
  if (typeName !== 'float' && typeName !== 'double') return undefined;
  const float = Math.fround(number.value);
  const shortest = [2, 3, 4, 5, 6, 7, 8, 9]
    .map((digits) => Number(float.toPrecision(digits)))
    .find((each) => Math.fround(each) === float);
  const value = typeName === 'float' && Number.isFinite(float) ? (shortest ?? float) : number.value;
  return value === number.value && !number.isInteger ? number : new Numeral(value.toExponential());
}
