/** One .proto file, whether it came as text or as a descriptor. The names of types are as they were written. */

/** A literal as .proto text has it, a list, or the members between braces, each with a name of its own. */
export type OptionValue = string | { readonly items: readonly OptionValue[] } | { readonly members: readonly Option[] };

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
  /** The message that is written as part of the field: a group, or the entry of `map<…>`. */
  readonly inline?: Message | undefined;
  readonly oneof?: string | undefined;
  readonly extendee?: string | undefined;
}

/** Both ends belong to the range. */
export type Range = readonly [first: number, last?: number];

export interface TypeDeclaration extends Declaration {
  readonly visibility?: 'local' | 'export' | undefined;
  /** A list for each statement. */
  readonly reserved: readonly (readonly (Range | string)[])[];
}

export interface Enum extends TypeDeclaration {
  readonly values: readonly (Declaration & { readonly number: number })[];
}

export interface Extend {
  readonly extendee: string;
  readonly fields: readonly Field[];
}

/** What a file and a message can both declare. */
export interface Container {
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly extends: readonly Extend[];
}

/** As in a descriptor, a map is a repeated field of a nested message that has the option `map_entry`. */
export interface Message extends TypeDeclaration, Container {
  readonly fields: readonly Field[];
  readonly oneofs: readonly Declaration[];
  readonly extensionRanges: readonly { readonly ranges: readonly Range[]; readonly options: readonly Option[] }[];
  /** Whether this message is the `inline` of a field. */
  readonly isImplied?: boolean;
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
  /** Whether the file declares its syntax. If not, it is proto2. */
  readonly namesSyntax: boolean;
  readonly package: string;
  readonly imports: readonly Import[];
  readonly options: readonly Option[];
  readonly services: readonly Service[];
}

export const MAX_FIELD_NUMBER = 2 ** 29 - 1;

export function isEdition(file: Pick<ProtoFile, 'syntax'>): boolean {
  return !file.syntax.startsWith('proto');
}

export function emptyMessage(name: string): Message {
  const contents = { messages: [], enums: [], extends: [] };
  return { ...contents, name, options: [], reserved: [], fields: [], oneofs: [], extensionRanges: [] };
}

/** Lists the extensions, grouped by the message that they extend. */
export function extensionsOf(container: Container): Field[] {
  return [...Map.groupBy(container.extends, ({ extendee }) => extendee).values()]
    .flat()
    .flatMap(({ fields }) => fields);
}

export function itemsOf(value: OptionValue): readonly OptionValue[] {
  return typeof value !== 'string' && 'items' in value ? value.items : [value];
}

export function membersOf(value: OptionValue): readonly Option[] | undefined {
  return typeof value !== 'string' && 'members' in value ? value.members : undefined;
}

/** Puts the values of a name that repeats into one list. */
export function toMembers(options: readonly Option[]): Option[] {
  return [...Map.groupBy(options, ({ name }) => name)].flatMap(([name, all]) =>
    all.length === 1 ? all : [{ name, value: { items: all.flatMap(({ value }) => itemsOf(value)) } }],
  );
}

/** Turns `(my.rule).limit` into `my.rule` and `limit`. */
export function splitName(optionName: string): string[] {
  return optionName.match(/(?<=[([])[^()[\]]*(?=[)\]])|[^.()[\]]+/g) ?? [];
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

export function sortBy<Item>(items: readonly Item[], keyOf: (item: Item) => string | number): Item[] {
  return items.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}
