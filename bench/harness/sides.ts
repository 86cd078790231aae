/** The two sides of a comparison in turns: how loads are matched, and which figures belong to the other side. Pure. */
import { invalid } from '../../src/base/errors/errors.ts';
import type { Load, Measurement, Throughput } from './types.ts';

export interface OtherSide {
  readonly side: Throughput;
  /** It follows the name of the row. */
  readonly label: string;
}

export function otherSideOf({ checkout, against }: Pick<Measurement, 'checkout' | 'against'>): OtherSide | undefined {
  if (checkout !== undefined) return { side: checkout, label: 'in the checkout' };
  return against && { side: against, label: 'before' };
}

/** The row itself, and then its other side if it has one. */
export function sidesOf(row: Measurement, name: string): { readonly side: Throughput; readonly name: string }[] {
  const other = otherSideOf(row);
  return [{ side: row, name }, ...(other === undefined ? [] : [{ side: other.side, name: `${name}, ${other.label}` }])];
}

/** Returns `others` under the names by which they are matched. Two single loads always match. */
export function matchLoads(loads: readonly Load[], others: readonly Load[]): readonly Load[] {
  const [own] = loads;
  const [other] = others;
  if (own !== undefined && other !== undefined && loads.length + others.length === 2)
    return [{ ...other, name: own.name }];
  if (others.some(({ name }) => loads.some((load) => load.name === name))) return others;
  const list = (side: readonly Load[]): string => side.map(({ name }) => `"${name}"`).join(', ') || 'none';
  throw invalid(`Loads are matched by name, but this side has ${list(loads)}, and the other has ${list(others)}.`);
}
