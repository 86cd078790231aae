/** The texts for the faults and the delay of a link, and the name of one direction. */
import type { DirectionReport } from '../../index.ts';
import { faultPhrase, faultText } from '../../cluster/faults/link-fault-text.ts';

/** The selected direction. */
export interface Selection {
  readonly from: number;
  readonly to: number;
}

/** The faults of a direction, with the delay between the regions unless a fault replaces it. */
export function conditionsOf({ faults, regionDelayMs }: DirectionReport): DirectionReport['faults'] {
  return regionDelayMs === undefined ? faults : { delayMs: regionDelayMs, ...faults };
}

export function isFaulty({ faults, regionDelayMs }: DirectionReport): boolean {
  return faultPhrase(faults, regionDelayMs) !== '';
}

/** One text for both directions, unless they are cut. If they differ, that from the lower id comes first. */
export function linkLabel(directions: readonly DirectionReport[]): string {
  const texts = new Set(
    directions.filter(({ cut }) => !cut).map((direction) => shortFaultText(conditionsOf(direction))),
  );
  return [...texts].filter((text) => text !== '').join(' / ');
}

/** A short form for the drawing: only the two faults that the page can set, without their names. */
export function shortFaultText(faults: DirectionReport['faults']): string {
  return faultText(faults).replaceAll(' ms', 'ms').replaceAll(' % lost', '%').replaceAll(',', '');
}
