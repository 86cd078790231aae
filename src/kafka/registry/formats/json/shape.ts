/**
 * A schema as Confluent's registry sees it when it compares two. A shape has one kind, so a schema with keywords of
 * several kinds, such as `type` and `enum`, is an `allOf` of several shapes.
 */
import type { Json } from '../json-text.ts';
import type { Bound } from './rule.ts';

export type Combination = 'allOf' | 'anyOf' | 'oneOf';
/** `any`: an object without keywords that count. `unknown`: the target of a `$ref` that is not at hand. */
export type Kind =
  | ('null' | 'boolean' | 'string' | 'number' | 'array' | 'object')
  | ('any' | 'true' | 'false' | 'enum' | 'const' | 'not' | 'if' | '$ref' | 'unknown')
  | Combination;

export interface Shape extends Readonly<Partial<Record<Bound | 'multipleOf', number>>> {
  readonly kind: Kind;
  readonly path: string;
  /** The keywords that it was made of. Parts of a combination count as one if these are equal. */
  readonly source: ReadonlyMap<string, Json>;
  readonly hasDefault?: boolean;
  /** Whether the schema has `"connect.type": "bytes"`. */
  readonly isBytes?: boolean;
  /** The parts of a combination, or the single subschema of `not`. */
  readonly parts?: readonly Shape[];
  /** The combination stands for a list of types, or for the keywords of one schema. */
  readonly isImplied?: boolean;
  /** Filled in once the target of the `$ref` has been read. */
  readonly link?: { target?: Shape };
  /** The texts of the values of `enum` or `const`, or the URL of an unknown target. */
  readonly values?: ReadonlySet<string>;
  readonly isInteger?: boolean;
  readonly pattern?: string;
  readonly uniqueItems?: boolean;
  readonly items?: Shape;
  readonly prefixItems?: readonly Shape[];
  readonly required?: ReadonlySet<string>;
  readonly properties?: ReadonlyMap<string, Shape>;
  readonly patternProperties?: ReadonlyMap<string, Shape>;
  readonly dependentRequired?: ReadonlyMap<string, readonly string[]>;
  readonly dependentSchemas?: ReadonlyMap<string, Shape>;
  /** For the undeclared properties, or the items after a tuple. The schema `true` counts as none. */
  readonly additional?: Shape;
  readonly unevaluated?: Shape;
}

export function isCombination({ kind }: Shape): boolean {
  return kind === 'allOf' || kind === 'anyOf' || kind === 'oneOf';
}

export function isAnything({ kind }: Shape): boolean {
  return kind === 'any' || kind === 'true';
}

export function implied(kind: Combination, parts: readonly Shape[], path: string): Shape {
  return { kind, path, parts, isImplied: true, source: new Map(parts.flatMap(({ source }) => [...source])) };
}

export function merge(one: Shape, other: Shape): Shape {
  return { ...one, ...other, source: new Map([...one.source, ...other.source]) };
}

/** The parts of an implied `allOf`, or else the shape itself. */
export function flatten(shape: Shape): readonly Shape[] {
  return shape.isImplied === true && shape.kind === 'allOf' ? (shape.parts ?? []) : [shape];
}

/**
 * From draft 2019-09 on, the keywords of a schema are joined one after the other. So their order decides whether
 * `maxLength` becomes part of the `string` in a list of types.
 */
export function join(one: Shape, other: Shape): Shape {
  if (mergeInto([one], other) !== undefined) return merge(one, other);
  for (const [types, addition] of [
    [one, other],
    [other, one],
  ] as const) {
    const parts =
      types.isImplied === true && types.kind === 'anyOf' ? mergeInto(types.parts ?? [], addition) : undefined;
    if (parts !== undefined) return implied('anyOf', parts, one.path);
  }
  const parts = flatten(other).reduce((all, part) => mergeInto(all, part) ?? [...all, part], flatten(one));
  return implied('allOf', parts, one.path);
}

/** Undefined: no part has the type of the addition. */
function mergeInto(parts: readonly Shape[], addition: Shape): readonly Shape[] | undefined {
  const at = parts.findIndex(({ kind }) => kind === addition.kind);
  if (at < 0 || !['string', 'number', 'array', 'object'].includes(addition.kind)) return undefined;
  return parts.map((part, index) => (index === at ? merge(part, addition) : part));
}
