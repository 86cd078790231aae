/** The splices of one command that have moved the elements of an array, and where an element was before them. */

/** The elements from `start` on had an index that was higher by `distance`. The rest covers earlier shifts too. */
export interface Shift {
  readonly start: number;
  readonly distance: number;
  readonly previous: Shift | null;
  /** No shift has moved the elements below this index. */
  readonly unmovedEnd: number;
  /** Every shift has moved the elements from this index on, by `totalDistance` in all. */
  readonly movedStart: number;
  readonly totalDistance: number;
}

/** A loop of `shift()` adds up to one record. */
export function addShift(last: Shift | null, start: number, distance: number): Shift {
  return last?.start === start ? link(last.previous, start, last.distance + distance) : link(last, start, distance);
}

function link(previous: Shift | null, start: number, distance: number): Shift {
  return {
    start,
    distance,
    previous,
    unmovedEnd: Math.min(start, previous?.unmovedEnd ?? start),
    movedStart: previous === null ? start : Math.max(start, previous.movedStart - distance),
    totalDistance: distance + (previous?.totalDistance ?? 0),
  };
}

/** A loop that splices in either direction needs one step. */
export function formerIndexOf(last: Shift, present: number): number {
  let index = present;
  for (let shift: Shift | null = last; shift !== null && index >= shift.unmovedEnd; shift = shift.previous) {
    if (index >= shift.movedStart) return index + shift.totalDistance;
    if (index >= shift.start) index += shift.distance;
  }
  return index;
}
