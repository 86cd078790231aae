/** Avro as a format of the registry. */
import { parseJson } from '../../../exact-json.js';
import { InvalidSchema, type Flaw, type Incompatibility, type ParsedSchema, type SchemaSource } from '../format.js';
import { findExcess } from '../json-text.js';
import { findIncompatibilities } from './compatibility.js';
import { decodeAvro } from './decode.js';
import { encodeAvro } from './encode.js';
import { writeSchema } from './text.js';
import { AvroTypes, type AvroType } from './types.js';

export function parseAvro({ schema, resolved }: SchemaSource): ParsedSchema {
  const types = new AvroTypes();
  // Two references may lead to one schema, whose names must not be defined twice.
  for (const text of new Set(resolved.values())) types.read(readJson(text));
  const { names } = types;
  return new AvroSchema(types.read(readJson(schema)), names);
}

function readJson(text: string): unknown {
  const excess = findExcess(text);
  if (excess !== undefined) throw new InvalidSchema(`it ${excess}`);
  try {
    return parseJson(text);
  } catch (error) {
    throw new InvalidSchema(`it is not JSON: ${(error as Error).message}`);
  }
}

class AvroSchema implements ParsedSchema {
  readonly canonical: string;
  readonly #type: AvroType;
  /** The names that its references define. */
  readonly #referred: readonly string[];

  constructor(type: AvroType, referred: readonly string[]) {
    this.#type = type;
    this.#referred = referred;
    this.canonical = writeSchema(type, referred, false);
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
    return writeSchema(this.#type, this.#referred, true);
  }

  fieldNames(): string[] {
    const { fields = [] } = JSON.parse(this.canonical) as { readonly fields?: readonly { readonly name: string }[] };
    return fields.map(({ name }) => name);
  }

  formatted(format: string): string {
    return format === 'resolved' ? writeSchema(this.#type, [], false) : this.canonical;
  }

  findIncompatibilities(writer: AvroSchema): Incompatibility[] {
    return findIncompatibilities(this.#type, writer.#type);
  }

  /** Confluent's serializers write the schema "bytes" without a length. */
  encode(value: unknown): Uint8Array {
    const bytes = encodeAvro(this.#type, value);
    return this.canonical === '"bytes"' ? (decodeAvro(this.#type, bytes) as Uint8Array) : bytes;
  }

  decode(bytes: Uint8Array): unknown {
    return this.canonical === '"bytes"' ? Uint8Array.from(bytes) : decodeAvro(this.#type, bytes);
  }
}
