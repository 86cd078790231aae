/**
 * A key that ignores what earlier releases of this registry did not keep as it was written: how ranges and extensions
 * are grouped, whether a map is folded, and the order and spelling of options and imports.
 */
import { hash } from 'node:crypto';
import { encodeDescriptor } from './descriptor.ts';
import { extensionsOf, sortBy, splitName, type OptionValue } from './file.ts';
import type { LinkedFile } from './link.ts';
import { isQuoted, quote, readFloat, readInteger, unquote } from './literals.ts';
import type { Scope } from './scope.ts';
import { toDescriptor, type WriteOptions } from './to-descriptor.ts';

const digest = (text: string): string => hash('sha256', text, 'base64');

export function likenessOf(linked: LinkedFile): string {
  const imports = sortBy(linked.file.imports, ({ path }) => path);
  const file = { ...linked.file, imports, extends: sortBy(linked.file.extends, ({ extendee }) => extendee) };
  const writeOptions: WriteOptions = (_, options, scope) =>
    Buffer.from(sortBy(leavesOf({ members: options }, '', scope), ([path]) => path).join('\n'));
  const descriptor = toDescriptor({ ...linked, file }, writeOptions, true);
  // A descriptor completes the names of types. Another spelling of one has always made another schema.
  const names = [...linked.scopes].flatMap(([message, scope]) =>
    [...message.fields, ...extensionsOf(message)].flatMap(({ type, number }) => {
      const found = scope.findType(type);
      const isImplied = found?.kind === 'message' && (found.isMapEntry || found.declaration.isImplied === true);
      return found === undefined || isImplied ? [] : [`${scope.fullName} ${number} ${type}`];
    }),
  );
  return digest([encodeDescriptor(descriptor), ...names.sort()].join('\n'));
}

/**
 * Yields the leaves of an option value. Each path is a digest of its names, because every item of a long list repeats
 * it.
 */
function leavesOf(value: OptionValue, path: string, scope: Scope): [path: string, literal: string][] {
  if (typeof value === 'string') {
    return [[path, isQuoted(value) ? quote(unquote(value)) : String(readInteger(value) ?? readFloat(value) ?? value)]];
  }
  if ('items' in value) return value.items.flatMap((item) => leavesOf(item, path, scope));
  const leaves = value.members.flatMap(({ name, value: inner }) => {
    const [first = '', ...rest] = splitName(name);
    const complete = /^[([]/.test(name) ? scope.findExtension(first)?.fullName : undefined;
    return leavesOf(
      inner,
      [complete ?? first, ...rest].reduce((outer, part) => digest(outer + part), path),
      scope,
    );
  });
  return leaves.length > 0 ? leaves : [[path, '{}']];
}
