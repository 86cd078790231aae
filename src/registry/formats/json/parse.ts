/** JSON Schema as a format of the registry. */
import { isUtf8 } from 'node:buffer';
import { validate, type OutputUnit, type Schema } from '@cfworker/json-schema';
import { parseJson, writeJson } from '../../../exact-json.js';
import { InvalidSchema, Undecidable, UnfitData } from '../format.js';
import type { Flaw, Incompatibility, ParsedSchema, SchemaSource } from '../format.js';
import { compact, findExcess } from '../json-text.js';
import { findIncompatibilities } from './compatibility.js';
import { compile, type Compiled } from './compile.js';
import { runBounded } from './patterns.js';

export function parseJsonSchema({ schema, resolved }: SchemaSource): ParsedSchema {
  const documents = new Map([...resolved].map(([name, text]) => [name, readSchema(text)]));
  const compiled = compile(readSchema(schema), documents);
  return new JsonSchema(compact(schema, 'as written'), compiled);
}

function readSchema(text: string): unknown {
  const excess = findExcess(text);
  if (excess !== undefined) throw new InvalidSchema(`the schema ${excess}`);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new InvalidSchema(`the schema is not JSON: ${(error as Error).message}`);
  }
}

class JsonSchema implements ParsedSchema {
  readonly canonical: string;
  readonly #compiled: Compiled;

  constructor(canonical: string, compiled: Compiled) {
    this.canonical = canonical;
    this.#compiled = compiled;
  }

  sameness(): string {
    return this.canonical;
  }

  likeness(): string {
    return this.normalized();
  }

  findFlaws(): Flaw[] {
    return [];
  }

  normalized(): string {
    return compact(this.canonical, 'sorted');
  }

  fieldNames(): string[] {
    return Object.keys((JSON.parse(this.canonical) as { readonly properties?: object }).properties ?? {});
  }

  formatted(): string {
    return this.canonical;
  }

  findIncompatibilities(writer: this): Incompatibility[] {
    const compare = (): Incompatibility[] => findIncompatibilities(this.#compiled.rule, writer.#compiled.rule);
    // Only these patterns are run. Without them, the verdict must not depend on the speed of the machine.
    if (!this.#compiled.hasPatternProperties && !writer.#compiled.hasPatternProperties) return compare();
    return runBounded(compare, (reason) => new Undecidable(`the schemas cannot be compared: ${reason}`));
  }

  encode(value: unknown): Uint8Array {
    const text = withinLimits(asUnfit('', () => writeJson(value)));
    // The text is what counts: in it, a date is a string, and an undefined property is absent.
    const { valid, errors } = runBounded(
      () => validate(JSON.parse(text), this.#compiled.rule as unknown as Schema, '2020-12', {}),
      (reason) => new UnfitData(`the value cannot be checked against the schema: ${reason}`),
    );
    if (!valid) throw new UnfitData(describe(errors));
    return Buffer.from(text);
  }

  decode(bytes: Uint8Array): unknown {
    if (!isUtf8(bytes)) throw new UnfitData('the bytes are not JSON: they are not UTF-8');
    const text = withinLimits(Buffer.from(bytes).toString());
    return asUnfit('the bytes are not JSON: ', () => parseJson(text));
  }
}

function withinLimits(text: string): string {
  const excess = findExcess(text);
  if (excess !== undefined) throw new UnfitData(`the value ${excess}`);
  return text;
}

function asUnfit<Result>(introduction: string, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw new UnfitData(introduction + (error as Error).message);
  }
}

/** The validator reports every schema on the way to a mistake. The last report about the deepest place says the most. */
function describe(errors: readonly OutputUnit[]): string {
  const depthOf = ({ instanceLocation }: OutputUnit): number => instanceLocation.split('/').length;
  const { instanceLocation, error } = errors.reduce((best, next) => (depthOf(next) >= depthOf(best) ? next : best));
  const reason = error.endsWith('any of [].') ? 'No value is allowed there.' : error.slice(0, 500);
  return `value${decodeURIComponent(instanceLocation.slice(1)).replaceAll('/', '.')} does not fit the schema: ${reason}`;
}
