/** Resolves the names of types in a file and in its imports. As in Confluent, each sees the types of all the others. */
import { extensionsOf, findLiteral, isMapEntry, membersOf } from './file.ts';
import type { Container, Enum, Field, Message, Option, ProtoFile } from './file.ts';
import { isScalar, WITH_LENGTH } from './scalars.ts';
import { Scope } from './scope.ts';
import { wireTypeOf, type LinkedField, type MessageType } from './types.ts';

export interface LinkedFile {
  readonly file: ProtoFile;
  /** The messages at its top level. */
  readonly messages: readonly MessageType[];
  readonly messagesByFile: ReadonlyMap<ProtoFile, readonly MessageType[]>;
  /** Whether every name of a type was found. */
  readonly isComplete: boolean;
  /** The scope of its package. */
  readonly scope: Scope;
  /** The scope of each of its messages. */
  readonly scopes: ReadonlyMap<Message, Scope>;
}

/** The settings of editions that decide how a field is written. proto2 and proto3 are two fixed choices of them. */
type Features = Readonly<Record<'field_presence' | 'repeated_field_encoding' | 'message_encoding', string>>;

interface Context {
  readonly file: ProtoFile;
  readonly scope: Scope;
  readonly features: Features;
  readonly types: Map<Message, MessageType>;
  readonly resolve: (name: string, scope: Scope) => Scope['type'];
  /** The steps that need all names to be declared. */
  readonly later: (() => void)[];
}

/** Of two types with one name, the later counts. */
export function link(file: ProtoFile, imported: readonly ProtoFile[]): LinkedFile {
  const root = new Scope();
  const missing: string[] = [];
  const resolve: Context['resolve'] = (name, scope) => {
    const type = scope.findType(name);
    if (type === undefined) missing.push(name);
    return type;
  };
  const shared: Pick<Context, 'types' | 'resolve' | 'later'> = { types: new Map(), resolve, later: [] };
  const declare = (each: ProtoFile): MessageType[] =>
    declareContents(each, { ...shared, file: each, scope: root.enter(each.package), features: featuresOf(each) });
  const messagesByFile = new Map([...imported, file].map((each) => [each, declare(each)]));
  for (const step of shared.later) step();
  const scope = root.enter(file.package);
  for (const { request, response } of file.services.flatMap(({ methods }) => methods)) {
    for (const { type } of [request, response]) resolve(type, scope);
  }
  const own = [...shared.types.values()].filter((type) => type.file === file);
  const scopes = new Map(own.map(({ declaration, fullName }) => [declaration, root.enter(fullName)]));
  const messages = messagesByFile.get(file) ?? [];
  return { file, messages, messagesByFile, isComplete: missing.length === 0, scope, scopes };
}

function featuresOf({ syntax, options }: ProtoFile): Features {
  const defaults = {
    field_presence: syntax === 'proto3' ? 'IMPLICIT' : 'EXPLICIT',
    repeated_field_encoding: syntax === 'proto2' ? 'EXPANDED' : 'PACKED',
    message_encoding: 'LENGTH_PREFIXED',
  };
  return override(defaults, options);
}

function override(inherited: Features, options: readonly Option[]): Features {
  const members = options.flatMap(({ name, value }) => (name === 'features' ? (membersOf(value) ?? []) : []));
  const choose = (name: keyof Features): string =>
    findLiteral(options, `features.${name}`) ?? findLiteral(members, name) ?? inherited[name];
  return {
    field_presence: choose('field_presence'),
    repeated_field_encoding: choose('repeated_field_encoding'),
    message_encoding: choose('message_encoding'),
  };
}

function declareContents(container: Container, context: Context): MessageType[] {
  const messages = container.messages.map((message) => declareMessage(message, context));
  for (const declaration of container.enums) declareEnum(declaration, context);
  for (const field of extensionsOf(container)) {
    const own = context.scope.enter(field.name);
    own.extension = field;
    context.later.push(() => {
      const extended = context.resolve(field.extendee ?? '', context.scope);
      if (extended?.kind !== 'message' || extended.byNumber.has(field.number)) return;
      addField(extended, { name: `[${own.fullName}]`, field, context });
    });
  }
  return messages;
}

function declareMessage(declaration: Message, outer: Context): MessageType {
  const scope = outer.scope.enter(declaration.name);
  const context = { ...outer, scope, features: override(outer.features, declaration.options) };
  const type: MessageType = {
    kind: 'message',
    fullName: scope.fullName,
    declaration,
    file: context.file,
    isMapEntry: isMapEntry(declaration),
    nested: [],
    byNumber: new Map(),
    byName: new Map(),
    alwaysPresent: [],
  };
  if (declaration.isImplied !== true || scope.type === undefined) scope.type = type;
  context.types.set(declaration, type);
  context.later.push(() => {
    // Of two fields with one number, the later counts.
    const fields = new Map(declaration.fields.map((field) => [field.number, field]));
    for (const field of fields.values()) addField(type, { name: field.name, field, context });
  });
  for (const nested of declareContents(declaration, context)) type.nested.push(nested);
  return type;
}

function declareEnum(declaration: Enum, { scope: outer, file }: Context): void {
  const scope = outer.enter(declaration.name);
  const { values } = declaration;
  const numbers = new Map(values.map(({ name, number }) => [name, number]));
  // The first of several names of one number counts.
  const names = new Map(values.toReversed().map(({ name, number }) => [number, name]));
  scope.type = { kind: 'enum', fullName: scope.fullName, declaration, file, numbers, names };
}

function addField(
  owner: MessageType,
  { name, field, context }: { name: string; field: Field; context: Context },
): void {
  const found = resolveType(field, context);
  const type = found ?? { kind: 'scalar', fullName: 'bytes' };
  const encoding = chooseEncoding(field, type, override(context.features, field.options));
  const isDelimited = encoding.isDelimited && !owner.isMapEntry;
  const linked = {
    ...encoding,
    isDelimited,
    isUnknown: found === undefined,
    name,
    declaration: field,
    position: owner.byNumber.size,
    type,
  };
  owner.byNumber.set(field.number, linked);
  owner.byName.set(name, linked);
  if (field.extendee === undefined && (linked.isRequired || !linked.hasPresence)) owner.alwaysPresent.push(linked);
}

function resolveType({ type, inline }: Field, context: Context): LinkedField['type'] | undefined {
  if (inline !== undefined) return context.types.get(inline);
  return isScalar(type) ? { kind: 'scalar', fullName: type } : context.resolve(type, context.scope);
}

function chooseEncoding(
  field: Field,
  type: LinkedField['type'],
  features: Features,
): Omit<LinkedField, 'name' | 'declaration' | 'position' | 'type' | 'isUnknown'> {
  const isRepeated = field.label === 'repeated';
  const isMessage = type.kind === 'message';
  const isImplicit = field.label === '' && !isMessage && (field.oneof ?? field.extendee) === undefined;
  const packed = findLiteral(field.options, 'packed') ?? String(features.repeated_field_encoding === 'PACKED');
  const isDelimited = field.isGroup === true || features.message_encoding === 'DELIMITED';
  return {
    isRepeated,
    isRequired: field.label === 'required' || features.field_presence === 'LEGACY_REQUIRED',
    hasPresence: ![isRepeated, isImplicit && features.field_presence === 'IMPLICIT'].includes(true),
    isPacked: isRepeated && packed === 'true' && wireTypeOf({ type, isDelimited: false }) !== WITH_LENGTH,
    isDelimited: isMessage && !type.isMapEntry && isDelimited,
  };
}
