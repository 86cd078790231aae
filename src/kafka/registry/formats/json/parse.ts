/** JSON Schema as a format of the registry. */
import { isUtf8 } from 'node:buffer';
import { Validator, type OutputUnit, type SchemaObject } from '@cfworker/json-schema';
import { must } from '../../../../base/errors/assert.ts';
import { jsonTextOf, parseExactJson, writeJson } from '../../../../base/text/exact-json.ts';
import { Undecidable, InvalidData } from '../format.ts';
import type { ValidationError, Incompatibility, ParsedSchema, SchemaSource } from '../format.ts';
import { isFields, Numeral, printJson, readJson, type Json } from '../json-text.ts';
import { withinLimits } from '../typed-numbers.ts';
import { findIncompatibilities } from './compatibility.ts';
import { compile, type Compiled } from './compile.ts';
import { isIncluded } from './inclusion.ts';
import { runBounded } from './patterns.ts';
import { readShapes, type Shapes } from './read-shapes.ts';
import { schemaOfRule } from './rule-schema.ts';

const LOST_VALUES = { errorType: 'TYPE_CHANGED', description: 'The reader may refuse values that the writer allows.' };

/** A schema is read twice: into shapes for Confluent's verdicts, and into rules for what it means by its draft. */
export function parseJsonSchema({ schema, resolved }: SchemaSource): ParsedSchema {
  const root = readJson(schema, 'NaN').value;
  const documents = new Map([...resolved].map(([name, text]) => [name, readJson(text, 'NaN').value]));
  const shapes = readShapes(root, documents);
  const copies = new Map<Json, unknown>();
  const plain = (json: Json): unknown => toPlain(json, copies);
  const targets = new Map([...shapes.targets].map(([holder, target]) => [plain(holder), plain(target)]));
  const compiled = compile(plain(root), new Map([...documents].map(([name, json]) => [name, plain(json)])), targets);
  const hasPatterns = copies.keys().some((json) => isFields(json) && json.has('patternProperties'));
  return new JsonSchema(printJson(root, { spell: spellDecimal }), shapes, compiled, hasPatterns);
}

/** Each object is copied once, so that its copy can be a key. */
function toPlain(json: Json, copies: Map<Json, unknown>): unknown {
  if (json instanceof Numeral) return json.value;
  if (Array.isArray(json)) return json.map((item) => toPlain(item, copies));
  if (!isFields(json)) return json;
  return copies.getOrInsertComputed(json, () =>
    Object.fromEntries([...json].map(([key, member]) => [key, toPlain(member, copies)])),
  );
}

/** As Java's `BigDecimal` writes it: all digits stay, and an exponent only where zeros would be added or are many. */
function spellDecimal({ text }: Numeral): string {
  const [, minus = '', whole = '', fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text) ?? [];
  const digits = (whole + fraction).replace(/^0+(?=.)/, '');
  const sign = digits === '0' ? '' : minus;
  const scale = fraction.length - Number(power);
  const exponent = digits.length - 1 - scale;
  if (!Number.isSafeInteger(exponent)) return text;
  if (scale < 0 || exponent < -6)
    return `${sign}${digits.replace(/^.(?=.)/, '$&.')}E${exponent < 0 ? '' : '+'}${exponent}`;
  const padded = digits.padStart(scale + 1, '0');
  return scale === 0 ? sign + digits : `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
}

class JsonSchema implements ParsedSchema {
  readonly canonical: string;
  readonly #shapes: Shapes;
  readonly #compiled: Compiled;
  readonly #hasPatterns: boolean;
  #validator: Validator | undefined;

  constructor(canonical: string, shapes: Shapes, compiled: Compiled, hasPatterns: boolean) {
    this.#hasPatterns = hasPatterns;
    this.canonical = canonical;
    this.#shapes = shapes;
    this.#compiled = compiled;
  }

  sameness(): string {
    return this.canonical;
  }

  likeness(): string {
    return this.normalized();
  }

  findValidationErrors(): ValidationError[] {
    const { refusals, shape, hasLostTarget } = this.#shapes;
    const reserved = [...(shape.properties?.keys() ?? [])].filter((name) => name.startsWith('$$'));
    return [
      ...refusals.map((reason): ValidationError => ({
        refused: this.#compiled.isValid ? 'strict' : 'always',
        reason,
        ...(hasLostTarget && { unresolved: {} }),
      })),
      ...reserved.map((name): ValidationError => ({
        refused: 'fields',
        reason: `its property ${name} must not begin with $$`,
      })),
    ];
  }

  normalized(): string {
    return printJson(readJson(this.canonical, 'NaN').value, { isSorted: true });
  }

  fieldNames(): string[] {
    return Object.keys((JSON.parse(this.canonical) as { readonly properties?: object } | null)?.properties ?? {});
  }

  formatted(): string {
    return this.canonical;
  }

  findIncompatibilities(writer: this): Incompatibility[] {
    const forbidden = this.#attempt(writer, () => findIncompatibilities(this.#shapes.shape, writer.#shapes.shape));
    const areValid = writer.#compiled.isValid && this.#compiled.isValid;
    // The shapes lack the target of a `$ref` that only the drafts can follow, so they may miss a change.
    const mayMiss = areValid && (this.#shapes.hasLostTarget || writer.#shapes.hasLostTarget);
    if (!(forbidden instanceof Undecidable) && forbidden.length === 0 && !mayMiss) return [];
    const isHarmless =
      areValid && this.#attempt(writer, () => isIncluded(writer.#compiled.rule, this.#compiled.rule)) === true;
    if (isHarmless)
      return forbidden instanceof Undecidable ? [] : forbidden.map((each) => ({ ...each, isStrict: true }));
    if (forbidden instanceof Undecidable) throw forbidden;
    return forbidden.length > 0 ? forbidden : [LOST_VALUES];
  }

  /** Returns the error if the comparison exceeds a limit. */
  #attempt<Result>(writer: this, compare: () => Result): Result | Undecidable {
    try {
      // Only these patterns are run. Without them, the verdict must not depend on the speed of the machine.
      if (!this.#hasPatterns && !writer.#hasPatterns) return compare();
      return runBounded(compare, (reason) => new Undecidable(`the schemas cannot be compared: ${reason}`));
    } catch (error) {
      if (error instanceof Undecidable) return error;
      throw error;
    }
  }

  encode(value: unknown): Uint8Array {
    const text = withinLimits(jsonTextOf(value) ?? asUnfit('', () => writeJson(value)));
    // The text is what counts: in it, a date is a string, and an undefined property is absent.
    const { valid, errors } = runBounded(
      () =>
        (this.#validator ??= new Validator(schemaOfRule(this.#compiled.rule))).validate(JSON.parse(text, keepFraction)),
      (reason) => new InvalidData(`the value cannot be checked against the schema: ${reason}`),
    );
    if (!valid) throw new InvalidData(describe(errors, must(this.#validator, 'it has run')));
    return Buffer.from(text);
  }

  decode(bytes: Uint8Array): unknown {
    if (!isUtf8(bytes)) throw new InvalidData('the bytes are not JSON: they are not UTF-8');
    const text = withinLimits(Buffer.from(bytes).toString());
    return asUnfit('the bytes are not JSON: ', () => parseExactJson(text));
  }
}

/** The validator takes doubles. A fraction that would be rounded to an integer gets the next double instead. */
function keepFraction(_: string, value: unknown, { source = '' }: { source?: string } = {}): unknown {
  if (!Number.isInteger(value) || !/^-?\d+\.0*[1-9]\d*$/.test(source)) return value;
  return (value as number) * (Number.parseInt(source, 10) === value ? 1 + Number.EPSILON : 1 - Number.EPSILON);
}

function asUnfit<Result>(introduction: string, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw new InvalidData(introduction + (error as Error).message);
  }
}

/**
 * Describes a validation failure. The validator reports every schema on the path to the error, and the last report
 * about the deepest location is the most specific.
 */
function describe(errors: readonly OutputUnit[], validator: Validator): string {
  const depthOf = ({ instanceLocation }: OutputUnit): number => instanceLocation.split('/').length;
  const deepest = errors.reduce((best, next) => (depthOf(next) >= depthOf(best) ? next : best));
  const { instanceLocation } = deepest;
  const reason = reasonOf(deepest, validator).slice(0, 500);
  return `value${decodeURIComponent(instanceLocation.slice(1)).replaceAll('/', '.')} does not fit the schema: ${reason}`;
}

/** The validator's own message does not list the allowed values. */
function reasonOf({ keyword, absoluteKeywordLocation = '', error }: OutputUnit, validator: Validator): string {
  if (keyword !== 'enum') return error;
  const { enum: allowed = [] } = validator.resolve(absoluteKeywordLocation.replace(/\/enum$/, '')) as SchemaObject;
  return allowed.length === 0
    ? 'No value is allowed there.'
    : `Instance does not match any of ${JSON.stringify(allowed)}.`;
}
