/** The types of the top-level fields of `state()`, by which a start notices a collection that needs a conversion. */
import { hasItems } from '../values/items.ts';
import { kindOf, rootPath } from '../values/values.ts';
import type { DeclaredFields } from './added-fields.ts';

/** Snapshots store these names. A field that begins as null or undefined has no type. */
export type DeclaredTypes = Map<string, string>;

const STATE = rootPath('state');
/** The type of everything but a collection. */
const SINGLE_VALUE = 'single value';

export function declaredTypes(initial: object): DeclaredTypes {
  const fields = Object.entries(initial).filter(([, value]) => value !== null && value !== undefined);
  return new Map(fields.map(([name, value]) => [name, typeOf(value)]));
}

/** The first field that still has the type that was declared for it, while `state()` now declares another one. */
export function findChangedType(
  { declared, types, state }: { declared: DeclaredFields; types: DeclaredTypes | null; state: object },
  present: DeclaredTypes,
): { name: string; from: string; to: string } | null {
  for (const [name, from] of declaredTypes(state)) {
    const to = present.get(name) ?? from;
    if (to === from || declared?.has(name) !== true) continue;
    // Without types, the declared fields show only whether it was a plain object.
    const wasObject = declared.get(name) !== null;
    const isCollection = from !== SINGLE_VALUE;
    const isAsDeclared =
      types === null ? (wasObject ? from === 'Object' : isCollection && to === 'Object') : types.get(name) === from;
    if (isAsDeclared) return { name, from, to };
  }
  return null;
}

function typeOf(value: unknown): string {
  return hasItems(value) ? (kindOf(value, STATE) as string) : SINGLE_VALUE;
}
