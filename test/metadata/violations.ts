/** The invariants of the metadata as a list of what breaks them. */
import type { Image } from '../../src/metadata/image.js';
import { judgeImage, judgeReplicas, type Judge } from '../../src/metadata/invariants.js';
import type { ReplicaIndex } from '../../src/metadata/partitions/replica-index.js';

/** Returns one sentence for each broken rule. Empty if all hold. */
export function findViolations(image: Image, replicas: ReplicaIndex): string[] {
  const violations: string[] = [];
  const judge: Judge = (holds, _, describe) => {
    if (!holds) violations.push(describe());
  };
  judgeImage(image, null, judge);
  judgeReplicas(image, replicas, judge);
  return violations;
}
