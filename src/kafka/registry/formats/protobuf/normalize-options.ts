/** Confluent's normal form of options. They are sorted, and the parts of one declared option are put together. */
import { itemsOf, membersOf, sortBy, splitName, type Field, type Option, type OptionValue } from './file.ts';
import { readFloat, readInteger } from './literals.ts';
import { shortenFloat } from './scalars.ts';
import type { Scope } from './scope.ts';

let layout: Intl.NumberFormat | undefined;

export function normalizeOptions(options: readonly Option[], scope: Scope): Option[] {
  const parts = options.map((option) => {
    const [first = '', ...rest] = splitName(option.name);
    const isCustom = option.name.startsWith('(');
    const declared = isCustom ? scope.findExtension(first) : undefined;
    if (declared === undefined) return { ...option, key: isCustom ? first : option.name, field: undefined };
    const value = rest.reduceRight<OptionValue>((inner, name) => ({ members: [{ name, value: inner }] }), option.value);
    return { name: `(${declared.fullName})`, value, key: declared.fullName, field: declared.extension };
  });
  return sortBy([...Map.groupBy(parts, ({ key }) => key)], ([key]) => key).flatMap(([, group]) => {
    const { name: own, field } = group[0];
    const values = group.map(({ value }) => value);
    const isList = field === undefined || field.label === 'repeated';
    const merged = isList ? group : [{ name: own, value: mergeMessages(values, field, scope) }];
    return merged.map(({ name, value }) => ({ name, value: normalizeValue(value, scope) }));
  });
}

/** Confluent looks for the type of `field` from where the option is used. If it is not found, all members are lists. */
function mergeMessages(values: readonly OptionValue[], field: Field, scope: Scope): OptionValue {
  if (values.some((value) => membersOf(value) === undefined)) return values.at(-1) ?? '';
  const type = scope.findType(field.type);
  const all = values.flatMap((value) => membersOf(value) ?? []);
  const members = [...Map.groupBy(all, ({ name }) => name)].map(([name, repeats]) => {
    const parts = repeats.map(({ value }) => value);
    const member = type?.kind === 'message' ? type.byName.get(name)?.declaration : undefined;
    return { name, value: parts.length === 1 ? (parts[0] ?? '') : mergeMembers(parts, member, scope) };
  });
  return { members };
}

function mergeMembers(values: readonly OptionValue[], field: Field | undefined, scope: Scope): OptionValue {
  if (field === undefined || (field.label === 'repeated' && field.inline === undefined)) {
    return { items: [...new Map(values.flatMap(itemsOf).map((item) => [JSON.stringify(item), item])).values()] };
  }
  return scope.findType(field.type)?.kind === 'message' ? mergeMessages(values, field, scope) : (values.at(-1) ?? '');
}

function normalizeValue(value: OptionValue, scope: Scope): OptionValue {
  if (typeof value === 'string') return normalizeNumber(value);
  if ('items' in value) return { items: value.items.map((item) => normalizeValue(item, scope)) };
  const members = value.members.flatMap(({ name, value: inner }) => {
    const items = itemsOf(normalizeValue(inner, scope));
    const extension = name.startsWith('[') ? scope.findExtension(name.slice(1, -1)) : undefined;
    const complete = extension === undefined ? name : `[${extension.fullName}]`;
    return items.length === 0 ? [] : [{ name: complete, value: items.length === 1 ? (items[0] ?? '') : { items } }];
  });
  return { members: sortBy(members, ({ name }) => name) };
}

/** Java reads a number as a float if that loses no digit, and writes at most three digits after the point. */
function normalizeNumber(literal: string): string {
  if (!/^-?\.?\d/.test(literal) || /^-?[1-9]\d*$/.test(literal)) return literal;
  const number = readFloat(literal);
  if (number === undefined || !Number.isFinite(number)) return literal;
  const read = shortenFloat(Math.fround(number)) === number ? Math.fround(number) : number;
  layout ??= new Intl.NumberFormat('en-US', { useGrouping: false, maximumFractionDigits: 3, roundingMode: 'halfEven' });
  return readInteger(literal) ?? layout.format(read);
}
