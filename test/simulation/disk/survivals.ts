/** The crashes that tests try one by one. */
import type { Survival } from '../../../src/simulation/disk/survival.ts';

/** Torn: only the first `changes` survive. */
export function survivesUpTo(changes: number): Survival {
  return (position) => position < changes;
}

/** Reordered: the later changes survive without the first `changes`. */
export function survivesFrom(changes: number): Survival {
  return (position) => position >= changes;
}
