/** Resolves the names of types in a file and in its imports, and refuses what a client could not load. */
import { InvalidSchema } from '../format.js';
import { findLiteral, isMapEntry, MAX_FIELD_NUMBER } from './file.js';
import type { Container, Enum, Field, Message, Option, ProtoFile, Service } from './file.js';
import { isScalar, WITH_LENGTH } from './scalars.js';
import { Scope } from './scope.js';
import { wireTypeOf, type LinkedField, type MessageType } from './types.js';

export interface LinkedFile {
  readonly file: ProtoFile;
  /** The messages at its top level. */
  readonly messages: readonly MessageType[];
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
  readonly scopes: Map<Message, Scope>;
  /** The steps that need all names to be declared. */
  readonly later: (() => void)[];
}

export function link(file: ProtoFile, imported: readonly ProtoFile[]): LinkedFile {
  const root = new Scope();
  for (const other of imported) linkFile(other, root);
  return linkFile(file, root);
}

function linkFile(file: ProtoFile, root: Scope): LinkedFile {
  const defaults = {
    field_presence: file.syntax === 'proto3' ? 'IMPLICIT' : 'EXPLICIT',
    repeated_field_encoding: file.syntax === 'proto2' ? 'EXPANDED' : 'PACKED',
    message_encoding: 'LENGTH_PREFIXED',
  };
  const scope = root.enterPackage(file.package);
  const context: Context = { file, scope, features: override(defaults, file.options), scopes: new Map(), later: [] };
  const messages = declareContents(file, context);
  for (const step of context.later) step();
  for (const service of file.services) linkService(service, scope);
  return { file, messages, scope, scopes: context.scopes };
}

function override(inherited: Features, options: readonly Option[]): Features {
  const members = options.flatMap(({ name, value }) => (name === 'features' && typeof value !== 'string' ? value : []));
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
  for (const declaration of container.enums) declareEnum(declaration, context.scope);
  for (const field of container.extensions) {
    const own = context.scope.declare(field.name);
    own.isExtension = true;
    context.later.push(() => {
      const extended = resolveMessage(field.extendee ?? '', context.scope, own.fullName);
      addField(extended, { name: `[${own.fullName}]`, field, context });
    });
  }
  return messages;
}

function declareMessage(declaration: Message, outer: Context): MessageType {
  const scope = outer.scope.declare(declaration.name);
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
  scope.type = type;
  context.scopes.set(declaration, scope);
  for (const { name } of [...declaration.fields, ...declaration.oneofs]) scope.declare(name);
  context.later.push(() => {
    for (const field of declaration.fields) addField(type, { name: field.name, field, context });
    checkMessage(type);
  });
  for (const nested of declareContents(declaration, context)) type.nested.push(nested);
  return type;
}

function checkMessage({ declaration, fullName, byNumber, isMapEntry }: MessageType): void {
  const used = new Set(declaration.fields.map((field) => field.oneof));
  const empty = declaration.oneofs.find(({ name }) => !used.has(name));
  if (empty !== undefined) throw new InvalidSchema(`the oneof ${fullName}.${empty.name} has no field`);
  const ranges = [...declaration.reservedRanges, ...declaration.extensionRanges];
  if (ranges.some(([first, last]) => first < 1 || last < first || last >= 2 ** 31)) {
    throw new InvalidSchema(`${fullName} has an invalid range of field numbers`);
  }
  const isPair = byNumber.size === 2 && byNumber.get(1)?.type.kind === 'scalar' && byNumber.has(2);
  if (isMapEntry && (!isPair || declaration.fields.some((field) => field.label === 'repeated'))) {
    throw new InvalidSchema(`the map entry ${fullName} must have a scalar key as field 1 and a value as field 2`);
  }
}

function declareEnum(declaration: Enum, outer: Scope): void {
  const scope = outer.declare(declaration.name);
  const { values } = declaration;
  if (values.length === 0) throw new InvalidSchema(`the enum ${scope.fullName} has no value`);
  for (const { name, number } of values) {
    // The values of an enum belong to the scope around it, as in C++.
    outer.declare(name);
    if (number !== (number | 0)) throw new InvalidSchema(`the number of ${name} does not fit into 32 bits`);
  }
  const numbers = new Map(values.map(({ name, number }) => [name, number]));
  // The first of several names of one number counts.
  const names = new Map(values.toReversed().map(({ name, number }) => [number, name]));
  scope.type = { kind: 'enum', fullName: scope.fullName, declaration, numbers, names };
}

function addField(
  owner: MessageType,
  { name, field, context }: { name: string; field: Field; context: Context },
): void {
  const { number } = field;
  const user = `${owner.fullName}.${name}`;
  if (number < 1 || number > MAX_FIELD_NUMBER) {
    throw new InvalidSchema(`the number of ${user} must be from 1 to ${MAX_FIELD_NUMBER}`);
  }
  if (owner.byNumber.has(number)) throw new InvalidSchema(`${owner.fullName} has two fields with the number ${number}`);
  const type = isScalar(field.type)
    ? { kind: 'scalar' as const, fullName: field.type }
    : resolve(field.type, context.scope, user);
  const encoding = chooseEncoding(field, type, override(context.features, field.options));
  const isDelimited = encoding.isDelimited && !owner.isMapEntry;
  const linked = { ...encoding, isDelimited, name, declaration: field, position: owner.byNumber.size, type };
  owner.byNumber.set(number, linked);
  owner.byName.set(name, linked);
  if (field.extendee === undefined && (linked.isRequired || !linked.hasPresence)) owner.alwaysPresent.push(linked);
}

function chooseEncoding(
  field: Field,
  type: LinkedField['type'],
  features: Features,
): Omit<LinkedField, 'name' | 'declaration' | 'position' | 'type'> {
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

function linkService(service: Service, scope: Scope): void {
  const own = scope.declare(service.name);
  for (const { name, request, response } of service.methods) {
    const { fullName } = own.declare(name);
    for (const { type } of [request, response]) resolveMessage(type, scope, fullName);
  }
}

function resolve(name: string, scope: Scope, user: string): NonNullable<Scope['type']> {
  const type = scope.findType(name);
  if (type !== undefined) return type;
  throw new InvalidSchema(`the type ${JSON.stringify(name)} of ${user} is not declared in the file or in its imports`);
}

function resolveMessage(name: string, scope: Scope, user: string): MessageType {
  const type = resolve(name, scope, user);
  if (type.kind === 'enum') throw new InvalidSchema(`${user} needs a message, but ${type.fullName} is an enum`);
  return type;
}
