/** Finds what is wrong with a linked file. Confluent's registry checks little of it, unless `validateFields` is set. */
import type { ValidationError } from '../format.ts';
import { extensionsOf, findLiteral, isMapEntry, MAX_FIELD_NUMBER } from './file.ts';
import type { Container, Field, Message, ProtoFile } from './file.ts';
import type { LinkedFile } from './link.ts';
import { isQuoted, spellDefault } from './literals.ts';
import { isScalar } from './scalars.ts';
import type { Scope } from './scope.ts';
import { findEntryFields } from './types.ts';

type FindFile = (path: string) => ProtoFile | undefined;

interface Context {
  readonly scope: Scope;
  /** The file itself, its imports, and the files that those import as `public`. */
  readonly visible: ReadonlySet<ProtoFile | undefined>;
  /** The imports that have no reference. */
  readonly missing: readonly string[];
  readonly report: (
    refused: ValidationError['refused'],
    reason: string,
    unresolved?: ValidationError['unresolved'],
  ) => void;
}

export function findValidationErrors({ file, scope, scopes }: LinkedFile, find: FindFile): ValidationError[] {
  const found = new Map<ValidationError['refused'], ValidationError>();
  const report: Context['report'] = (refused, reason, unresolved) =>
    found.set(refused, found.get(refused) ?? { refused, reason, ...(unresolved && { unresolved }) });
  const missing = file.imports.filter(({ path }) => find(path) === undefined).map(({ path }) => path);
  const context = { scope, visible: findVisible(file, find), missing, report };
  for (const names of [[...file.messages, ...file.enums], file.services]) {
    const twice = findTwice(names.map(({ name }) => name));
    if (twice !== undefined) report('always', `${twice} is declared twice`);
  }
  checkContents(file, file.services, context);
  for (const { name, request, response } of file.services.flatMap(({ methods }) => methods)) {
    for (const { type } of [request, response]) checkUse(type, name, 'always', context);
  }
  for (const [message, own] of scopes) checkMessage(message, { ...context, scope: own });
  return [...found.values()];
}

function findVisible(file: ProtoFile, find: FindFile): Context['visible'] {
  const visible = new Set(file.imports.map(({ path }) => find(path)));
  for (const each of visible) {
    for (const { path, modifier } of each?.imports ?? []) if (modifier === 'public') visible.add(find(path));
  }
  return visible.add(file);
}

function findTwice<Key>(keys: readonly Key[]): Key | undefined {
  return [...Map.groupBy(keys, (key) => key)].find(([, group]) => group.length > 1)?.[0];
}

function checkContents(container: Container, members: readonly { name: string }[], context: Context): void {
  const { scope, report } = context;
  const extensions = extensionsOf(container);
  const names = [container.messages, container.enums, extensions, members].flat().map(({ name }) => name);
  const invalid = names.find((name) => !/^[A-Za-z_]\w*$/.test(name)) ?? findTwice(names);
  if (invalid !== undefined) report('fields', `the name ${invalid} is invalid or is declared twice`);
  const empty = container.enums.find((type) => type.values.length === 0);
  if (empty !== undefined) report('fields', `the enum ${empty.name} has no value`);
  for (const field of extensions) {
    checkUse(field.extendee ?? '', field.name, 'always', context);
    checkField(field, scope.enter(field.name).fullName, 'always', context);
  }
}

function checkMessage(message: Message, context: Context): void {
  const { fields, oneofs } = message;
  const { scope, report } = context;
  checkContents(message, [...fields, ...oneofs], context);
  const twice = findTwice(fields.map(({ number }) => number));
  if (twice !== undefined) report('fields', `${scope.fullName} has two fields with the number ${twice}`);
  const refused = isMapEntry(message) ? 'fields' : 'always';
  for (const field of fields) checkField(field, `${scope.fullName}.${field.name}`, refused, context);
}

function checkField(field: Field, user: string, refused: ValidationError['refused'], context: Context): void {
  const { type, number } = field;
  if (number < 1 || number > MAX_FIELD_NUMBER) {
    context.report('fields', `the number of ${user} must be from 1 to ${MAX_FIELD_NUMBER}`);
  }
  if (type !== 'string' && isQuoted(spellDefault(type, findLiteral(field.options, 'default') ?? '0'))) {
    context.report('strict', `Confluent's registry does not take the default of ${user}, which is not one word`);
  }
  if (!isScalar(type) && field.isGroup !== true) checkType(field, user, refused, context);
}

function checkType({ type, inline }: Field, user: string, refused: ValidationError['refused'], context: Context): void {
  const found = inline === undefined ? checkUse(type, user, refused, context) : undefined;
  if (!isValidMap(inline?.fields ?? findEntryFields(found))) {
    const reason = `the map ${user} needs a value, and an integer, a bool or a string as its key`;
    context.report(inline === undefined ? 'strict' : 'always', reason);
  }
}

/** A field that is not a map passes. */
function isValidMap(pair: readonly Field[] | undefined): boolean {
  const key = pair?.[0]?.type ?? '';
  return pair === undefined || (pair.length === 2 && isScalar(key) && !/^(bytes|float|double)$/.test(key));
}

function checkUse(name: string, user: string, refused: ValidationError['refused'], context: Context): Scope['type'] {
  const type = context.scope.findType(name);
  const reason = `the type ${JSON.stringify(name)} of ${user} is not declared in the file or in its imports`;
  if (type === undefined)
    context.report(refused, reason + adviseOnImports(context.missing), {
      imports: context.missing,
      bareReason: reason,
    });
  else if (!context.visible.has(type.file)) context.report('fields', reason, {});
  if (type?.kind === 'message' && type.declaration.isImplied === true) {
    context.report('strict', `Confluent's registry does not take a group or the entry of a map as the type of ${user}`);
  }
  return type;
}

/** Any of the missing imports may declare a type that is not found. */
function adviseOnImports(missing: readonly string[]): string {
  const names = missing.map((path) => JSON.stringify(path));
  return names.length === 0 ? '' : `; add a reference with the name ${names.join(' or ')}`;
}
