/** The types that `state()` declares, by which a start or an upgrade notices a field that needs a conversion. */
import { isPlainObject } from '../../base/input/objects.ts';
import { childPath, formatPath, isPrimitive, kindOf, rootPath, type Path } from '../values/values.ts';
import type { DeclaredFields } from './added-fields.ts';

/** Of the top-level fields. Snapshots store these names. A field that begins as null or undefined is left out. */
export type DeclaredTypes = Map<string, string>;

export interface Declaration {
  readonly declared: DeclaredFields;
  /** Null if it comes from a snapshot whose format lacks them. */
  readonly types: DeclaredTypes | null;
}

/** A field that still has the type that was declared for it, while `state()` now declares another one. */
export interface KeptType {
  readonly path: string;
  readonly from: string;
  readonly to: string;
  /** The field may rightly hold either type, so it gets only a warning. */
  readonly mayBeUnion: boolean;
}

const STATE = rootPath('state');
const UNSET = 'null';
const PRIMITIVE = 'primitive';
/** What the snapshots of 4.0.0 and earlier have for every type but a collection. */
const SINGLE_VALUE = 'single value';
const COLLECTIONS = new Set(['Object', 'Array', 'Map', 'Set']);

export function declaredTypes(initial: object): DeclaredTypes {
  const types = Object.keys(initial).map((name) => [name, typeOfField(initial, name)] as const);
  return new Map(types.filter(([, type]) => type !== UNSET));
}

/** Compares two results of `state()`, through all levels of plain objects. */
export function findKeptTypes(former: object, state: object, initial: object, parent = STATE): KeptType[] {
  const all = [former, state, initial];
  const names = Object.keys(initial).filter((name) => all.every((each) => Object.hasOwn(each, name)));
  return names.flatMap((name) => {
    const path = childPath(parent, initial, name);
    const [before, stored, now] = all.map((each): unknown => Reflect.get(each, name));
    if (isPlainObject(before) && isPlainObject(stored) && isPlainObject(now))
      return findKeptTypes(before, stored, now, path);
    return compareTypes(path, typeOfField(former, name), typeOfField(state, name), typeOfField(initial, name)) ?? [];
  });
}

/** Compares the top-level fields of `state()` with what a snapshot has recorded of them. */
export function findKeptTypesSince({ declared, types }: Declaration, state: object, initial: object): KeptType[] {
  const names = Object.keys(initial).filter((name) => declared?.has(name) === true && Object.hasOwn(state, name));
  return names.flatMap((name) => {
    const path = childPath(STATE, initial, name);
    const from = typeOfField(state, name);
    const to = typeOfField(initial, name);
    const former = types === null ? null : (types.get(name) ?? UNSET);
    if (former !== null && former !== SINGLE_VALUE) return compareTypes(path, former, from, to) ?? [];
    // The former type is unknown, and may be that of the stored value.
    const kept = [from, to].includes(UNSET) ? null : compareTypes(path, from, from, to);
    return kept === null || (former === SINGLE_VALUE && COLLECTIONS.has(from)) ? [] : { ...kept, mayBeUnion: true };
  });
}

/** The first top-level field whose declaration has changed from or to a collection, while its value has not. */
export function findKeptCollection({ declared, types }: Declaration, state: object, initial: object): KeptType | null {
  const present = declaredTypes(initial);
  for (const [name, from] of declaredTypes(state)) {
    const to = present.get(name) ?? from;
    if (collectionOf(to) === collectionOf(from) || declared?.has(name) !== true) continue;
    // Without types, the declared fields show only whether it was a plain object.
    const wasObject = declared.get(name) !== null;
    const former = types?.get(name);
    const seemsAsDeclared = wasObject ? from === 'Object' : COLLECTIONS.has(from) && to === 'Object';
    const isAsDeclared =
      former === undefined ? types === null && seemsAsDeclared : collectionOf(former) === collectionOf(from);
    if (isAsDeclared) return { path: formatPath(childPath(STATE, state, name)), from, to, mayBeUnion: false };
  }
  return null;
}

export function describeUnion({ path, from, to }: KeptType, version: number): string {
  return (
    `${path} keeps the type ${from}, but version ${version} declares ${to}. ` +
    'Unless the field may hold either type, convert it in the migrate() of a new version.'
  );
}

function compareTypes(path: Path, former: string, from: string, to: string): KeptType | null {
  const fits = (type: string, declared: string): boolean =>
    type === declared ||
    (type === 'Buffer' && declared === 'Uint8Array') ||
    // Commands often store any JSON in a nested field.
    (path.depth > 1 && [type, declared].every((each) => each === 'Object' || each === 'Array'));
  const isKept = fits(from, former) || fits(former, from);
  if (!isKept || former === to || fits(from, to)) return null;
  const primitives = [from, to].filter((type) => type === PRIMITIVE || type === UNSET).length;
  return primitives === 2 ? null : { path: formatPath(path), from, to, mayBeUnion: primitives === 1 };
}

function collectionOf(type: string): string | null {
  return COLLECTIONS.has(type) ? type : null;
}

function typeOfField(fields: object, name: string): string {
  const value: unknown = Reflect.get(fields, name);
  if (isPrimitive(value)) return value === null || value === undefined ? UNSET : PRIMITIVE;
  const kind = kindOf(value, STATE);
  return typeof kind === 'string' ? kind : kind.name;
}
