/**
 * Options between their text and their bytes. In a descriptor they are a message such as `FieldOptions`, and a custom
 * option is an extension of it.
 */
import { InvalidData } from '../format.ts';
import { MAX_DEPTH } from '../limits.ts';
import { DESCRIPTOR_PATH, findBuiltIn, META_PATH } from './built-in.ts';
import { decodeMessage } from './decode.ts';
import { encodeMessage } from './encode.ts';
import { itemsOf, membersOf, type Option, type OptionValue, type ProtoFile } from './file.ts';
import { link } from './link.ts';
import { isQuoted, quote, readFloat, readInteger, unquote, writeNumber } from './literals.ts';
import type { Scope } from './scope.ts';
import { findMapFields, type LinkedField, type MessageType } from './types.ts';

export type OptionKind = 'File' | 'Message' | 'Field' | 'Oneof' | 'Enum' | 'EnumValue' | 'Service' | 'Method';

/** Standard options that Confluent's text of a descriptor lacks. */
const DROPPED = /^(lazy|unverified_lazy|weak|php_generic_services|message_set_wire_format|deprecated_legacy_\w+)$/;

let standardScope: Scope | undefined;

/** Without a scope, or without an import of descriptor.proto, the type has the standard options and Confluent's. */
function typeOf(kind: OptionKind, scope: Scope | undefined): MessageType {
  const name = `.google.protobuf.${kind}Options`;
  const imported = scope?.findType(name);
  if (imported?.kind === 'message') return imported;
  standardScope ??= link(findBuiltIn(META_PATH) as ProtoFile, [findBuiltIn(DESCRIPTOR_PATH) as ProtoFile]).scope;
  return standardScope.findType(name) as MessageType;
}

/** Leaves out the options that are not declared or do not fit their declaration. Confluent accepts those too. */
export function encodeOptions(kind: OptionKind, options: readonly Option[], scope: Scope): Uint8Array {
  // The bytes of two messages, one after the other, are read as one message with the fields of both.
  const parts = options.flatMap((option) => {
    try {
      const type = typeOf(kind, scope);
      return [encodeMessage(type, toObject(type, { members: [expand(option)] }, scope))];
    } catch (error) {
      if (!(error instanceof InvalidData)) throw error;
      return [];
    }
  });
  return Buffer.concat(parts);
}

/** Throws `InvalidData`. */
export function decodeOptions(kind: OptionKind, bytes: Uint8Array | undefined, scope: Scope | undefined): Option[] {
  if (bytes === undefined || bytes.length === 0) return [];
  const type = typeOf(kind, scope);
  return toMembers(type, decodeMessage(type, bytes, false)).flatMap(({ name, value }) => {
    if (name !== 'features') return itemsOf(value).map((item) => ({ name: inParentheses(name), value: item }));
    // protobufjs, which some clients use, understands features only in this form.
    return (membersOf(value) ?? []).map((feature) => ({ ...feature, name: `features.${inParentheses(feature.name)}` }));
  });
}

/** The options of a descriptor that Confluent stores: most standard ones, and its own. Throws `InvalidData`. */
export function decodeKeptOptions(kind: OptionKind, bytes: Uint8Array | undefined): Option[] {
  const options = decodeOptions(kind, bytes, undefined);
  return options.filter(({ name, value }) => !DROPPED.test(name) && membersOf(value)?.length !== 0);
}

function inParentheses(name: string): string {
  return name.replace(/^\[(.*)]$/, '($1)');
}

/** Turns `(a).b = 1` into `[a] { b: 1 }`. */
function expand({ name, value }: Option): Option {
  const [first = '', ...rest] = (name.match(/\([^()]*\)|[^.()]+/g) ?? []).map((part) =>
    part.replace(/^\((.*)\)$/, '[$1]'),
  );
  if (rest.length > MAX_DEPTH) throw new InvalidData();
  return {
    name: first,
    value: rest.reduceRight<OptionValue>((inner, part) => ({ members: [{ name: part, value: inner }] }), value),
  };
}

function toObject(type: MessageType, braces: OptionValue, scope: Scope): Record<string, unknown> {
  const members = membersOf(braces);
  if (members === undefined) throw new InvalidData();
  const given = new Map<LinkedField, unknown[]>();
  for (const { name, value } of members) {
    const extension = name.startsWith('[') ? scope.findExtension(name.slice(1, -1)) : undefined;
    const field = type.byName.get(extension === undefined ? name : `[${extension.fullName}]`);
    if (field === undefined) throw new InvalidData();
    const values = given.getOrInsert(field, []);
    for (const item of itemsOf(value))
      values.push(field.type.kind === 'message' ? toObject(field.type, item, scope) : fromLiteral(field.type, item));
  }
  return Object.fromEntries([...given].map(([field, values]) => [field.name, combine(field, values)]));
}

function combine(field: LinkedField, values: unknown[]): unknown {
  const map = findMapFields(field);
  if (map === undefined) return field.isRepeated ? values : values.at(-1);
  const entries = values as Record<string, string | undefined>[];
  return Object.fromEntries(entries.map((entry) => [entry[map.key.name] ?? '', entry[map.value.name] ?? '']));
}

/** Returns the value that `encodeMessage` takes for a scalar or an enum. Throws `InvalidData`. */
function fromLiteral(type: LinkedField['type'], literal: OptionValue): unknown {
  const value = typeof literal === 'string' ? readLiteral(type, literal) : undefined;
  if (value === undefined) throw new InvalidData();
  return value;
}

function readLiteral({ kind, fullName }: LinkedField['type'], literal: string): unknown {
  if (kind !== 'scalar') return /^-?\d/.test(literal) ? readFloat(literal) : literal;
  if (isQuoted(literal) !== ['string', 'bytes'].includes(fullName)) return undefined;
  if (isQuoted(literal)) return fullName === 'bytes' ? unquote(literal) : unquote(literal).toString();
  if (fullName === 'bool') return /^(true|false)$/i.test(literal) ? /^t/i.test(literal) : undefined;
  return fullName === 'float' || fullName === 'double' ? readFloat(literal) : readInteger(literal);
}

function toMembers(type: MessageType, object: object): Option[] {
  return Object.entries(object).map(([name, value]: [string, unknown]) => {
    const field = type.byName.get(name) as LinkedField;
    const map = findMapFields(field);
    if (!field.isRepeated) return { name, value: toOptionValue(field.type, value) };
    if (map === undefined)
      return { name, value: { items: (value as unknown[]).map((item) => toOptionValue(field.type, item)) } };
    const items = Object.entries(value as object).map(([key, item]) => {
      const members = [
        { name: map.key.name, value: toOptionValue(map.key.type, key) },
        { name: map.value.name, value: toOptionValue(map.value.type, item) },
      ];
      // Confluent has always written these two parameters of a decimal with their value first.
      return { members: key === 'precision' || key === 'scale' ? members.reverse() : members };
    });
    return { name, value: { items } };
  });
}

function toOptionValue(type: LinkedField['type'], value: unknown): OptionValue {
  if (type.kind === 'message') return { members: toMembers(type, value as object) };
  if (type.kind === 'enum') return String(value);
  return ['string', 'bytes'].includes(type.fullName) ? quote(value as string | Uint8Array) : writeNumber(value);
}
