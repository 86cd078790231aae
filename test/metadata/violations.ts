/** The invariants of the metadata as a list of what breaks them. */
import type { Image } from '../../src/metadata/image.ts';
import { checkImage, checkIndexes, type Check } from '../../src/metadata/invariants.ts';
import type { Indexes } from '../../src/metadata/indexes.ts';

/** Returns one sentence for each broken rule. Empty if all hold. */
export function findViolations(image: Image, indexes: Indexes): string[] {
  const violations: string[] = [];
  const check: Check = (holds, _, describe) => {
    if (!holds) violations.push(describe());
  };
  checkImage(image, null, check);
  checkIndexes(image, indexes, check);
  return violations;
}
