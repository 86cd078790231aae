/** One direction of a link: its name, and the text for its faults. */
import type { DirectionReport } from '../../index.js';
import { faultText } from '../../cluster/faults/link-fault-text.js';

/** The selected direction. */
export interface Selection {
  readonly from: number;
  readonly to: number;
}

/** A short form for the drawing: only the two faults that the page can set, without their names. */
export function shortFaultText(faults: DirectionReport['faults']): string {
  return faultText(faults).replaceAll(' ms', 'ms').replaceAll(' % lost', '%').replaceAll(',', '');
}
