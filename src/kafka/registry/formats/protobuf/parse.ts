/** Protobuf as a format of the registry. A schema is .proto text, or a FileDescriptorProto in base64. */
import {
  InvalidSchema,
  InvalidData,
  type ValidationError,
  type Incompatibility,
  type ParsedSchema,
  type SchemaSource,
} from '../format.ts';
import { BUILT_IN_PATHS, findBuiltIn } from './built-in.ts';
import { findIncompatibilities } from './compatibility.ts';
import { decodeMessage } from './decode.ts';
import { decodeDescriptor, encodeDescriptor } from './descriptor.ts';
import { encodeMessage } from './encode.ts';
import type { Message, Option, ProtoFile } from './file.ts';
import { findValidationErrors } from './validation.ts';
import { fromDescriptor, type ReadOptions } from './from-descriptor.ts';
import { likenessOf } from './likeness.ts';
import { link, type LinkedFile } from './link.ts';
import { readIndexes, writeIndexes } from './message-indexes.ts';
import { normalize } from './normalize.ts';
import { decodeKeptOptions, decodeOptions, encodeOptions } from './options.ts';
import { print } from './print.ts';
import { readText } from './read-text.ts';
import { toDescriptor } from './to-descriptor.ts';

export function parseProtobuf(source: SchemaSource): ParsedSchema {
  return new ProtobufSchema(source);
}

function isBase64(schema: string): boolean {
  return /^[A-Za-z\d+/]+={0,2}$/.test(schema.trim());
}

function readDescriptor(base64: string, readOptions: ReadOptions): ProtoFile {
  try {
    return fromDescriptor(decodeDescriptor(base64), readOptions);
  } catch (error) {
    throw error instanceof InvalidData ? new InvalidSchema(`an option is invalid: ${error.message}`) : error;
  }
}

function read(schema: string): { file: ProtoFile; validationErrors: ValidationError[] } {
  if (!isBase64(schema)) return readText(schema);
  // Only the text is stored, so the schema must be what that text says.
  return { file: readText(print(readDescriptor(schema, decodeKeptOptions))).file, validationErrors: [] };
}

/**
 * Leaves out extensions, their ranges, and the custom options that are not Confluent's. The result can only be printed.
 */
function withoutExtensions(file: ProtoFile): ProtoFile {
  const text = JSON.stringify(file, (key, value: unknown) => {
    if (key === 'options') return (value as Option[]).filter(({ name }) => !/^\((?!confluent\.)/.test(name));
    if (key === 'messages') return (value as Message[]).filter(({ isImplied }) => isImplied !== true);
    return key === 'extends' || key === 'extensionRanges' ? [] : value;
  });
  return JSON.parse(text) as ProtoFile;
}

class ProtobufSchema implements ParsedSchema {
  readonly canonical: string;
  readonly #descriptor: string | undefined;
  readonly #validationErrors: readonly ValidationError[];
  readonly #referred: ReadonlyMap<string, ProtoFile>;
  readonly #linked: LinkedFile;

  constructor({ schema, resolved }: SchemaSource) {
    const { file, validationErrors } = read(schema);
    this.canonical = print(file);
    this.#descriptor = isBase64(schema) ? schema : undefined;
    this.#validationErrors = validationErrors;
    this.#referred = new Map([...resolved].map(([path, text]) => [path, read(text).file]));
    const imported = [file, ...this.#referred.values()].flatMap(({ imports }) => imports.map(({ path }) => path));
    const linked = this.#link(file, imported);
    // As in Confluent, a built-in file needs no import. To link them all for every schema would take much memory.
    this.#linked = linked.isComplete ? linked : this.#link(file, BUILT_IN_PATHS);
  }

  sameness(): string {
    return this.canonical;
  }

  likeness(): string {
    if (this.#descriptor === undefined) return likenessOf(this.#linked);
    // Earlier releases stored a descriptor with all options that its imports declare.
    const file = readDescriptor(this.#descriptor, (kind, bytes) => decodeOptions(kind, bytes, this.#linked.scope));
    return likenessOf(this.#link(file, BUILT_IN_PATHS));
  }

  findValidationErrors(): ValidationError[] {
    return [...this.#validationErrors, ...findValidationErrors(this.#linked, (path) => this.#find(path))];
  }

  normalized(): string {
    return print(normalize(this.#link(this.#linked.file, BUILT_IN_PATHS)));
  }

  fieldNames(): string[] {
    const fields = this.#linked.file.messages.flatMap((message) => message.fields);
    // Confluent skips the fields of a oneof.
    return fields.filter(({ oneof }) => oneof === undefined).map(({ name }) => name);
  }

  formatted(format: string): string {
    if (format === 'ignore_extensions') return print(withoutExtensions(this.#linked.file));
    if (format !== 'serialized') return this.canonical;
    return encodeDescriptor(toDescriptor(this.#link(readText(this.canonical).file, BUILT_IN_PATHS), encodeOptions));
  }

  findIncompatibilities(writer: this): Incompatibility[] {
    return findIncompatibilities(this.#linked, writer.#linked);
  }

  encode(value: unknown, messageType?: string): Uint8Array {
    const { type, prefix } = writeIndexes(this.#indexed(), messageType);
    return Buffer.concat([prefix, encodeMessage(type, value)]);
  }

  decode(bytes: Uint8Array): unknown {
    const { type, body } = readIndexes(this.#indexed(), bytes);
    return decodeMessage(type, body);
  }

  messageTypeOf(bytes: Uint8Array): string {
    return readIndexes(this.#indexed(), bytes).type.fullName;
  }

  #find(path: string): ProtoFile | undefined {
    return this.#referred.get(path) ?? findBuiltIn(path);
  }

  /**
   * Links the file with all references, and with the built-in files that `paths` reach. Other paths are passed over.
   */
  #link(file: ProtoFile, paths: readonly string[]): LinkedFile {
    const builtIn = new Set(paths.filter((path) => !this.#referred.has(path)).map(findBuiltIn));
    for (const each of builtIn) for (const { path } of each?.imports ?? []) builtIn.add(this.#find(path));
    return link(
      file,
      [...new Set([...builtIn, ...this.#referred.values()])].filter((each) => each !== undefined),
    );
  }

  /** A file that only passes on one public import stands for that file. */
  #indexed(): Pick<LinkedFile, 'messages' | 'scope'> {
    const { file, messages, scope, messagesByFile } = this.#linked;
    const [only, ...others] = messages.length === 0 ? file.imports : [];
    const passed = only?.modifier === 'public' && others.length === 0 ? this.#find(only.path) : undefined;
    return { messages: messagesByFile.get(passed ?? file) ?? [], scope };
  }
}
