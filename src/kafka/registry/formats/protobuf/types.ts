/** The types of a file and of its imports once they are linked: a field holds its type, not the name of it. */
import type { Enum, Field, Message, ProtoFile } from './file.ts';
import { GROUP_START, SCALARS, VARINT, WITH_LENGTH, type Scalar } from './scalars.ts';

export interface EnumType {
  readonly kind: 'enum';
  readonly fullName: string;
  readonly declaration: Enum;
  readonly file: ProtoFile;
  readonly numbers: ReadonlyMap<string, number>;
  readonly names: ReadonlyMap<number, string>;
}

export interface MessageType {
  readonly kind: 'message';
  readonly fullName: string;
  readonly declaration: Message;
  readonly file: ProtoFile;
  readonly isMapEntry: boolean;
  readonly nested: MessageType[];
  /** The fields, with the extensions that the linked files add. */
  readonly byNumber: Map<number, LinkedField>;
  readonly byName: Map<string, LinkedField>;
  /** The fields that every value has: the required ones, and those for which absent and default are the same. */
  readonly alwaysPresent: LinkedField[];
}

export interface LinkedField {
  /** The field's name. An extension's name is its full name in brackets. */
  readonly name: string;
  readonly declaration: Field;
  /** Its place among the fields of its message. */
  readonly position: number;
  readonly type: { readonly kind: 'scalar'; readonly fullName: Scalar } | EnumType | MessageType;
  /** No file declares its type, so its values are taken as bytes. */
  readonly isUnknown: boolean;
  readonly isRepeated: boolean;
  readonly isRequired: boolean;
  /** An absent field differs from one with the default value. */
  readonly hasPresence: boolean;
  readonly isPacked: boolean;
  /** The message is delimited by two tags instead of a length prefix. */
  readonly isDelimited: boolean;
}

/** The wire type of one value of the field, outside a packed list. */
export function wireTypeOf({ type, isDelimited }: Pick<LinkedField, 'type' | 'isDelimited'>): number {
  if (type.kind === 'scalar') return SCALARS[type.fullName].wireType;
  if (type.kind === 'enum') return VARINT;
  return isDelimited ? GROUP_START : WITH_LENGTH;
}

/** The key and the value of an entry that is written out as a message. Confluent finds them by their names. */
export function findEntryFields(type: MessageType | EnumType | undefined): Field[] | undefined {
  if (type?.kind !== 'message' || !type.isMapEntry) return undefined;
  return ['key', 'value'].flatMap((name) => type.byName.get(name)?.declaration ?? []);
}

/** Returns undefined unless the field is a map. */
export function findMapFields({ type, isRepeated }: LinkedField): { key: LinkedField; value: LinkedField } | undefined {
  if (!isRepeated || type.kind !== 'message' || !type.isMapEntry) return undefined;
  const key = type.byNumber.get(1);
  const value = type.byNumber.get(2);
  return key && value && { key, value };
}
