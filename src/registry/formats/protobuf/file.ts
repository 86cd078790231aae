/** One .proto file, whether it came as text or as a descriptor. The names of types are as they were written. */

/** A literal as .proto text has it, or the members between braces. A list is a name that repeats. */
export type OptionValue = string | readonly Option[];

export interface Option {
  /** Such as `packed` or `(my.rule).limit`. Between braces, an extension is `[my.rule]`. */
  readonly name: string;
  readonly value: OptionValue;
}

export interface Declaration {
  readonly name: string;
  readonly options: readonly Option[];
}

export interface Field extends Declaration {
  readonly number: number;
  readonly label: '' | 'optional' | 'required' | 'repeated';
  readonly type: string;
  readonly isGroup?: boolean;
  readonly oneof?: string | undefined;
  readonly extendee?: string | undefined;
}

/** Both ends belong to the range. */
export type Range = readonly [number, number];

export interface TypeDeclaration extends Declaration {
  readonly visibility?: 'local' | 'export' | undefined;
  readonly reservedRanges: readonly Range[];
  readonly reservedNames: readonly string[];
}

export interface Enum extends TypeDeclaration {
  readonly values: readonly (Declaration & { readonly number: number })[];
}

/** What a file and a message can both declare. */
export interface Container {
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly extensions: readonly Field[];
}

/** As in a descriptor, a map is a repeated field of a nested message that has the option `map_entry`. */
export interface Message extends TypeDeclaration, Container {
  readonly fields: readonly Field[];
  readonly oneofs: readonly Declaration[];
  readonly extensionRanges: readonly Range[];
}

export interface Method extends Declaration {
  readonly request: { readonly type: string; readonly isStream: boolean };
  readonly response: Method['request'];
}

export interface Service extends Declaration {
  readonly methods: readonly Method[];
}

export interface Import {
  readonly path: string;
  readonly modifier: '' | 'public' | 'weak';
}

export interface ProtoFile extends Container {
  /** `proto2`, `proto3`, or the year of an edition. */
  readonly syntax: string;
  readonly package: string;
  readonly imports: readonly Import[];
  readonly options: readonly Option[];
  readonly services: readonly Service[];
}

export const MAX_FIELD_NUMBER = 2 ** 29 - 1;

export function isEdition(file: Pick<ProtoFile, 'syntax'>): boolean {
  return !file.syntax.startsWith('proto');
}

export function findLiteral(options: readonly Option[], name: string): string | undefined {
  const value = options.find((option) => option.name === name)?.value;
  return typeof value === 'string' ? value : undefined;
}

export function isMapEntry(message: Message): boolean {
  return findLiteral(message.options, 'map_entry') === 'true';
}

/** The name that a field has in JSON unless it has the option `json_name`. */
export function jsonNameOf(fieldName: string): string {
  return fieldName.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

export function entryNameOf(fieldName: string): string {
  return `${jsonNameOf(`_${fieldName}`)}Entry`;
}

/** As `Map.groupBy`, which Node 20 lacks. */
export function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? [];
    groups.set(keyOf(item), group);
    group.push(item);
  }
  return groups;
}
