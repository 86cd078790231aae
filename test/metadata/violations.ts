/** The invariants of the metadata as a list of what breaks them. */
import type { Image } from '../../src/metadata/image.js';
import { judgeImage, judgeIndexes, type Judge } from '../../src/metadata/invariants.js';
import type { Indexes } from '../../src/metadata/indexes.js';

/** Returns one sentence for each broken rule. Empty if all hold. */
export function findViolations(image: Image, indexes: Indexes): string[] {
  const violations: string[] = [];
  const judge: Judge = (holds, _, describe) => {
    if (!holds) violations.push(describe());
  };
  judgeImage(image, null, judge);
  judgeIndexes(image, indexes, judge);
  return violations;
}
