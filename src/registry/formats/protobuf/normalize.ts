/** The form of a file in which equal files are equal: names are complete, and what has no order is sorted. */
import type { Enum, Field, Message, Option, ProtoFile, Range, TypeDeclaration } from './file.js';
import { isMapEntry } from './file.js';
import { fromDescriptor } from './from-descriptor.js';
import type { LinkedFile } from './link.js';
import { decodeOptions, encodeOptions } from './options.js';
import { toDescriptor } from './to-descriptor.js';

/** The way through a descriptor completes the names, and gives each value of an option one spelling. */
export function normalize(linked: LinkedFile): ProtoFile {
  const undeclared = new Map<Uint8Array | undefined, Option[]>();
  const descriptor = toDescriptor(linked, (kind, options, scope) => {
    const { bytes, unknown } = encodeOptions(kind, options, scope);
    undeclared.set(bytes, unknown);
    return bytes;
  });
  const file = fromDescriptor(descriptor, (kind, bytes) =>
    sortBy([...decodeOptions(kind, bytes, linked.scope), ...(undeclared.get(bytes) ?? [])], ({ name }) => name),
  );
  return {
    ...file,
    imports: sortBy(file.imports, ({ path }) => path),
    messages: file.messages.map(sortMessage),
    enums: file.enums.map(sortEnum),
    extensions: sortFields(file.extensions),
  };
}

function sortBy<Item>(items: readonly Item[], keyOf: (item: Item) => string | number): Item[] {
  return items.toSorted((a, b) => Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}

const sortFields = (fields: readonly Field[]): Field[] => sortBy(fields, ({ number }) => number);
const sortRanges = (ranges: readonly Range[]): Range[] => sortBy(ranges, ([first]) => first);

function sortReserved<Type extends TypeDeclaration>(type: Type): Type {
  return { ...type, reservedRanges: sortRanges(type.reservedRanges), reservedNames: type.reservedNames.toSorted() };
}

/** The messages keep their order, because written messages name their type by its index. */
function sortMessage(message: Message): Message {
  const fields = sortFields(message.fields);
  const lowest = new Map(fields.toReversed().map(({ oneof, number }) => [oneof, number]));
  return {
    ...sortReserved(message),
    fields,
    oneofs: sortBy(message.oneofs, ({ name }) => lowest.get(name) ?? 0),
    messages: sortBy(message.messages.map(sortMessage), (nested) => Number(isMapEntry(nested))),
    enums: message.enums.map(sortEnum),
    extensions: sortFields(message.extensions),
    extensionRanges: sortRanges(message.extensionRanges),
  };
}

/** The first value stays first, because it is the default. */
function sortEnum(type: Enum): Enum {
  const values = sortBy(type.values, (value) => (value === type.values[0] ? -Infinity : value.number));
  return { ...sortReserved(type), values };
}
