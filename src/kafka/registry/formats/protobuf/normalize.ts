/** Confluent's normal form of a file: names are complete, maps are folded, and what has no order is sorted. */
import { emptyMessage, extensionsOf, isMapEntry, sortBy } from './file.ts';
import type { Container, Declaration, Enum, Field, Message, ProtoFile, Range, Service } from './file.ts';
import type { TypeDeclaration } from './file.ts';
import type { LinkedFile } from './link.ts';
import { spellDefault } from './literals.ts';
import { normalizeOptions } from './normalize-options.ts';
import type { Scope } from './scope.ts';
import { findEntryFields } from './types.ts';

export function normalize({ file, scope }: LinkedFile): ProtoFile {
  const imports = new Map(file.imports.map((entry) => [`${entry.modifier} ${entry.path}`, entry]));
  return {
    ...file,
    ...normalizeContents(file, scope),
    namesSyntax: file.syntax !== 'proto2',
    imports: sortBy([...imports.values()], ({ path }) => path),
    options: normalizeOptions(file.options, scope),
    services: file.services.map((service) => normalizeService(service, scope)),
  };
}

function withOptions<Kind extends Pick<Declaration, 'options'>>(declaration: Kind, scope: Scope): Kind {
  return { ...declaration, options: normalizeOptions(declaration.options, scope) };
}

/** The messages keep their order, because written messages name their type by its index. */
function normalizeContents(container: Container, scope: Scope): Container {
  const declared = container.messages.filter((message) => message.isImplied !== true && !isMapEntry(message));
  const byExtendee = Map.groupBy(extensionsOf(container), ({ extendee = '' }) => scope.complete(extendee));
  return {
    messages: declared.map((message) => normalizeMessage(message, scope)),
    enums: container.enums.map((type) => normalizeEnum(type, scope)),
    extends: [...byExtendee].map(([extendee, fields]) => ({ extendee, fields: normalizeFields(fields, scope) })),
  };
}

function shorten([first, last = first]: Range): Range {
  return first === last ? [first] : [first, last];
}

function normalizeReserved({ reserved }: TypeDeclaration): TypeDeclaration['reserved'] {
  const entries = reserved.flat();
  const ranges = entries.filter((entry) => typeof entry !== 'string').map(shorten);
  const names = entries.filter((entry) => typeof entry === 'string');
  return [...sortBy(ranges, ([first]) => first), ...names.sort()].map((entry) => [entry]);
}

function normalizeMessage(message: Message, outer: Scope): Message {
  const scope = outer.enter(message.name);
  const fields = normalizeFields(message.fields, scope);
  const lowest = new Map(fields.toReversed().map(({ oneof, number }) => [oneof, number]));
  const oneofs = message.oneofs.filter(({ name }) => lowest.has(name)).map((oneof) => withOptions(oneof, scope));
  const extensionRanges = message.extensionRanges.flatMap(({ ranges, options }) =>
    ranges.map((range) => withOptions({ ranges: [shorten(range)] as const, options }, scope)),
  );
  return {
    ...withOptions(message, scope),
    ...normalizeContents(message, scope),
    reserved: normalizeReserved(message),
    fields,
    oneofs: sortBy(oneofs, ({ name }) => lowest.get(name) ?? 0),
    extensionRanges: sortBy(extensionRanges, ({ ranges }) => ranges[0][0]),
  };
}

function normalizeFields(fields: readonly Field[], scope: Scope): Field[] {
  return sortBy(fields, ({ number }) => number).map((field) => {
    const options = field.options.map(({ name, value }) => ({
      name,
      value: name === 'default' && typeof value === 'string' ? spellDefault(field.type, value) : value,
    }));
    return withOptions({ ...field, ...normalizeType(field, scope), options }, scope);
  });
}

function normalizeType({ type, inline, isGroup }: Field, scope: Scope): Partial<Field> {
  if (inline !== undefined && isGroup === true) return { inline: normalizeMessage(inline, scope) };
  const pair = inline?.fields ?? findEntryFields(scope.findType(type));
  if (pair?.length !== 2) return { type: scope.complete(type) };
  return {
    inline: { ...emptyMessage(type), fields: pair.map((field) => ({ ...field, type: scope.complete(field.type) })) },
  };
}

function normalizeEnum(type: Enum, scope: Scope): Enum {
  const byName = sortBy(type.values, ({ name }) => name).map((value) => withOptions(value, scope));
  return {
    ...withOptions(type, scope),
    reserved: normalizeReserved(type),
    values: sortBy(byName, ({ number }) => number),
  };
}

function normalizeService(service: Service, scope: Scope): Service {
  const methods = service.methods.map(({ request, response, ...method }) => ({
    ...withOptions(method, scope),
    request: { ...request, type: scope.complete(request.type) },
    response: { ...response, type: scope.complete(response.type) },
  }));
  return { ...withOptions(service, scope), methods };
}
