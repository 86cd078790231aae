/** Parses a schema of any type, together with those that it refers to. */
import { parseAvro } from './avro/parse.ts';
import { InvalidSchema, type ParsedSchema, type ParseSchema, type SchemaType } from './format.ts';
import { parseJsonSchema } from './json/parse.ts';
import { MAX_REFERENCES, MAX_REFERRED_BYTES, MAX_SCHEMA_BYTES } from './limits.ts';
import { parseProtobuf } from './protobuf/parse.ts';

export interface Reference {
  /** What the schema calls it: the name of an Avro type, the path of an import, or the URL in a `$ref`. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

export interface SchemaText {
  readonly schemaType: SchemaType;
  readonly schema: string;
  readonly references: readonly Reference[];
}

const PARSERS: Readonly<Record<SchemaType, ParseSchema>> = {
  AVRO: parseAvro,
  JSON: parseJsonSchema,
  PROTOBUF: parseProtobuf,
};

export const SCHEMA_TYPES = Object.keys(PARSERS).sort();

/** `find` returns undefined for a version that does not exist. Throws `InvalidSchema`. */
export function parseSchema(text: SchemaText, find: (reference: Reference) => SchemaText | undefined): ParsedSchema {
  const { schemaType, schema, references } = text;
  if (!SCHEMA_TYPES.includes(schemaType)) throw new InvalidSchema(`its type must be one of ${SCHEMA_TYPES.join(', ')}`);
  if (Buffer.byteLength(schema) > MAX_SCHEMA_BYTES) throw new InvalidSchema(`it has over ${MAX_SCHEMA_BYTES} bytes`);
  return PARSERS[schemaType]({ schema, references: references.map(({ name }) => name), resolved: resolve(text, find) });
}

function resolve(root: SchemaText, find: (reference: Reference) => SchemaText | undefined): Map<string, string> {
  const resolved = new Map<string, string>();
  const seen = new Set<string>();
  let bytes = 0;
  const visit = (reference: Reference): void => {
    const { name, subject, version } = reference;
    if (seen.has(name)) return;
    seen.add(name);
    const found = find(reference);
    if (found?.schemaType !== root.schemaType) {
      const wanted = `version ${version} of subject ${JSON.stringify(subject)}`;
      throw new InvalidSchema(`its reference ${name} requires ${wanted} to be a schema of type ${root.schemaType}`);
    }
    bytes += found.schema.length;
    if (seen.size > MAX_REFERENCES || bytes > MAX_REFERRED_BYTES) {
      throw new InvalidSchema(`it refers to more than ${MAX_REFERENCES} schemas or ${MAX_REFERRED_BYTES} bytes`);
    }
    for (const next of found.references) visit(next);
    resolved.set(name, found.schema);
  };
  for (const reference of root.references) visit(reference);
  return resolved;
}
