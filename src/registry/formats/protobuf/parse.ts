/** Protobuf as a format of the registry. A schema is .proto text, or a FileDescriptorProto in base64. */
import {
  InvalidSchema,
  UnfitData,
  type Flaw,
  type Incompatibility,
  type ParsedSchema,
  type SchemaSource,
} from '../format.js';
import { MAX_DEPTH } from '../limits.js';
import { findBuiltIn } from './built-in.js';
import { findIncompatibilities } from './compatibility.js';
import { decodeMessage } from './decode.js';
import { decodeDescriptor, encodeDescriptor } from './descriptor.js';
import { encodeMessage } from './encode.js';
import type { ProtoFile } from './file.js';
import { fromDescriptor } from './from-descriptor.js';
import { link, type LinkedFile } from './link.js';
import { readIndexes, writeIndexes } from './message-indexes.js';
import { normalize } from './normalize.js';
import { decodeOptions, encodeOptions } from './options.js';
import { print } from './print.js';
import { readText } from './read-text.js';
import type { Scope } from './scope.js';
import { toDescriptor } from './to-descriptor.js';

export function parseProtobuf({ schema, resolved }: SchemaSource): ParsedSchema {
  if (schema.trim() === '') throw new InvalidSchema('the schema is empty');
  const file = readFile(schema);
  const imported = loadImports(file, resolved);
  const linked = link(file, imported);
  if (!isBase64(schema)) return new ProtobufSchema(print(file), linked);
  // The custom options of a descriptor can be read only once the files that declare them are linked.
  const canonical = print(readFile(schema, linked.scope));
  // Only the text is stored, so the schema must be what that text says.
  return new ProtobufSchema(canonical, link(readText(canonical), imported));
}

function isBase64(schema: string): boolean {
  return /^[A-Za-z\d+/]+={0,2}$/.test(schema.trim());
}

function readFile(schema: string, scope?: Scope): ProtoFile {
  if (!isBase64(schema)) return readText(schema);
  return readingOptions(() =>
    fromDescriptor(decodeDescriptor(schema), (kind, bytes) => decodeOptions(kind, bytes, scope)),
  );
}

function readingOptions(read: () => ProtoFile): ProtoFile {
  try {
    return read();
  } catch (error) {
    throw error instanceof UnfitData ? new InvalidSchema(`an option is invalid: ${error.message}`) : error;
  }
}

/** Returns all files that `file` reaches. Each follows those that it imports. */
function loadImports(file: ProtoFile, resolved: SchemaSource['resolved']): ProtoFile[] {
  const loaded = new Map<string, ProtoFile>();
  const visit = ({ imports }: ProtoFile, importers: readonly string[]): void => {
    if (importers.length > MAX_DEPTH) throw new InvalidSchema(`the imports are nested deeper than ${MAX_DEPTH} levels`);
    for (const { path } of imports) {
      if (loaded.has(path)) continue;
      const name = JSON.stringify(path);
      if (importers.includes(path)) throw new InvalidSchema(`the file ${name} imports itself`);
      const text = resolved.get(path);
      const next = text === undefined ? findBuiltIn(path) : readFile(text);
      if (next === undefined)
        throw new InvalidSchema(`the import ${name} is not found; add a reference with that name`);
      visit(next, [...importers, path]);
      loaded.set(path, next);
    }
  };
  visit(file, []);
  return [...loaded.values()];
}

class ProtobufSchema implements ParsedSchema {
  readonly canonical: string;
  readonly #linked: LinkedFile;

  constructor(canonical: string, linked: LinkedFile) {
    this.canonical = canonical;
    this.#linked = linked;
  }

  sameness(): string {
    return this.canonical;
  }

  likeness(): string {
    return this.canonical;
  }

  findFlaws(): Flaw[] {
    return [];
  }

  normalized(): string {
    return print(readingOptions(() => normalize(this.#linked)));
  }

  fieldNames(): string[] {
    return this.#linked.file.messages.flatMap(({ fields }) => fields.map(({ name }) => name));
  }

  formatted(format: string): string {
    if (format !== 'serialized') return this.canonical;
    return encodeDescriptor(toDescriptor(this.#linked, (...options) => encodeOptions(...options).bytes));
  }

  findIncompatibilities(writer: this): Incompatibility[] {
    return findIncompatibilities(this.#linked, writer.#linked);
  }

  encode(value: unknown, messageType?: string): Uint8Array {
    const { type, prefix } = writeIndexes(this.#linked, messageType);
    return Buffer.concat([prefix, encodeMessage(type, value)]);
  }

  decode(bytes: Uint8Array): unknown {
    const { type, body } = readIndexes(this.#linked, bytes);
    return decodeMessage(type, body);
  }
}
