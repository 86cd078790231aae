/**
 * Which unsynced changes are still on the disk after a crash. A test tries all possibilities, or the choice is random.
 */
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';

/**
 * Whether a change survives. `position` is its position among all `count` unsynced changes, in the order in which they
 * were made.
 */
export type Survival = (position: number, count: number) => boolean;

export const nothingSurvives: Survival = () => false;
/** Also applies when only the process ends, since the page cache belongs to the machine. */
export const allSurvives: Survival = () => true;

const SURVIVALS = ['all', 'none', 'first', 'last', 'some'] as const;

export function drawSurvival(random: Random): Survival {
  const kind = SURVIVALS[drawInteger(random, 0, SURVIVALS.length)];
  const part = drawFraction(random);
  switch (kind) {
    case 'none':
      return nothingSurvives;
    case 'first':
      return (position, count) => position < Math.round(part * count);
    case 'last':
      return (position, count) => position >= Math.round(part * count);
    case 'some':
      return () => drawChance(random, part);
    default:
      return allSurvives;
  }
}
