/** Reads one page of a collection in a state, for the console's tree. It never reads the whole state. */
import { inspect } from 'node:util';
import { hasItems } from './values/items.ts';

/** A field name, an array index or a key of a `Map`. Other children are named by their position. */
export type Step = string | number | { readonly at: number };

export interface StatePageRequest {
  readonly path: readonly Step[];
  readonly offset: number;
  readonly limit: number;
  /** Only the child with exactly this key. */
  readonly key?: string;
}

export interface StatePage {
  readonly total: number;
  readonly rows: readonly StateRow[];
}

export interface StateRow {
  /** The step that leads to this child. */
  readonly step: Step;
  /** Empty for an item that was found in a `Set`, whose position is unknown. */
  readonly key: string;
  /** The value in one line, as Node prints it. */
  readonly text: string;
  readonly kind: 'value' | 'object' | 'collection';
}

type Child = readonly [key: unknown, value: unknown];

/** Steps become part of a URL. */
const MAX_STEP_LENGTH = 200;
const SHOWN_FIELDS = 8;
const SHOWN_FIELD_LENGTH = 60;
const ONE_LINE = { breakLength: Infinity, compact: true, depth: 0, maxStringLength: 1_000 };
const MANY_FIELDS = 1_000;
/** V8 can only list all keys of an object at once, so the text of a row does that just once for a large one. */
const largeObjects = new WeakSet<object>();

/** A path that leads to no collection gives an empty page, since a command may just have removed it. */
export function readStatePage(state: object, { path, offset, limit, key }: StatePageRequest): StatePage {
  const parent = path.reduce<unknown>((value, step) => (hasItems(value) ? childAt(value, step) : undefined), state);
  if (!hasItems(parent)) return { total: 0, rows: [] };
  // A field of the state is the likeliest place of a large object, so the first page looks into none.
  const textFor = parent === state ? briefTextOf : textOf;
  if (key !== undefined) {
    const found = findChildren(parent, key).map((child) => toRow(parent, child, null, textFor));
    return { total: found.length, rows: found.slice(offset, offset + limit) };
  }
  const { total, children } = sliceOf(parent, offset, limit);
  return { total, rows: children.map((child, at) => toRow(parent, child, offset + at, textFor)) };
}

function childAt(parent: object, step: Step): unknown {
  return (typeof step === 'object' ? sliceOf(parent, step.at, 1).children[0] : childWithKey(parent, step))?.[1];
}

function childWithKey(parent: object, key: string | number): Child | undefined {
  if (parent instanceof Map) return parent.has(key) ? [key, parent.get(key)] : undefined;
  if (parent instanceof Set) return parent.has(key) ? [key, key] : undefined;
  return Object.prototype.propertyIsEnumerable.call(parent, key) ? [key, Reflect.get(parent, key)] : undefined;
}

/** A `Map` or a `Set` can have both the string and the number. A string may have the quotes that its row shows. */
function findChildren(parent: object, text: string): Child[] {
  const mayBeNumber = (parent instanceof Map || parent instanceof Set) && String(Number(text)) === text;
  const unquoted = /^(['"`]).*\1$/.test(text) ? [text.slice(1, -1)] : [];
  const keys = mayBeNumber ? [text, Number(text)] : [text, ...unquoted];
  return keys.map((key) => childWithKey(parent, key)).filter((child) => child !== undefined);
}

function sliceOf(parent: object, offset: number, limit: number): { total: number; children: Child[] } {
  if (Array.isArray(parent))
    return {
      total: parent.length,
      children: parent.slice(offset, offset + limit).map((each, at) => [offset + at, each]),
    };
  if (!(parent instanceof Map || parent instanceof Set)) {
    const names = Object.keys(parent);
    const children = names.slice(offset, offset + limit).map((name): Child => [name, Reflect.get(parent, name)]);
    return { total: names.length, children };
  }
  const children: Child[] = [];
  let position = 0;
  for (const key of parent.keys()) {
    if (position >= offset + limit) break;
    if (position >= offset) children.push(parent instanceof Map ? [key, parent.get(key)] : [position, key]);
    position += 1;
  }
  return { total: parent.size, children };
}

/** `position`: null for a child that was found by its key. */
function toRow(parent: object, [key, value]: Child, position: number | null, textFor: typeof textOf): StateRow {
  const isPlainKey = typeof key === 'string' ? key.length <= MAX_STEP_LENGTH : Number.isFinite(key);
  const isByPosition = position !== null && (!isPlainKey || parent instanceof Set);
  const isFieldName = typeof key === 'string' && isPlainKey && !(parent instanceof Map);
  const objectKind = collectionText(value) === null ? 'object' : 'collection';
  const keyText = isFieldName ? key : textOf(key);
  return {
    step: isByPosition ? { at: position } : (key as Step),
    key: parent instanceof Set && position === null ? '' : keyText,
    text: textFor(value),
    kind: hasItems(value) ? objectKind : 'value',
  };
}

function briefTextOf(value: unknown, maxStringLength = ONE_LINE.maxStringLength): string {
  return hasItems(value) ? (collectionText(value) ?? '{ … }') : inspect(value, { ...ONE_LINE, maxStringLength });
}

function textOf(value: unknown): string {
  const isSmallObject = hasItems(value) && collectionText(value) === null && !largeObjects.has(value);
  return isSmallObject ? objectText(value) : briefTextOf(value);
}

function collectionText(value: unknown): string | null {
  if (Array.isArray(value)) return `Array(${value.length})`;
  return value instanceof Map || value instanceof Set ? `${value.constructor.name}(${value.size})` : null;
}

function objectText(value: object): string {
  const names = Object.keys(value);
  if (names.length > MANY_FIELDS) {
    largeObjects.add(value);
    return '{ … }';
  }
  const fields = names
    .slice(0, SHOWN_FIELDS)
    .map((name) => `${name.slice(0, MAX_STEP_LENGTH)}: ${briefTextOf(Reflect.get(value, name), SHOWN_FIELD_LENGTH)}`);
  return names.length === 0 ? '{}' : `{ ${fields.join(', ')}${names.length > SHOWN_FIELDS ? ', …' : ''} }`;
}
