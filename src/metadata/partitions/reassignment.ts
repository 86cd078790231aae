/**
 * Moves a partition to other replicas, as in Kafka (KIP-455). First the new replicas are added to the list. Once they
 * are in sync, the old ones are removed. Pure rules on the four lists.
 */
import { has } from '../../base/versions/rules.ts';

/**
 * The lists of a partition. During a reassignment, `replicas` contains the target, followed by the replicas to be
 * removed.
 */
export interface Assignment {
  readonly replicas: number[];
  readonly isr: number[];
  /** Both exist only during a reassignment. A new replica that a later target dropped is in both. */
  readonly addingReplicas?: number[] | undefined;
  readonly removingReplicas?: number[] | undefined;
}

export function isReassigning({ addingReplicas, removingReplicas }: Assignment): boolean {
  return addingReplicas !== undefined || removingReplicas !== undefined;
}

export function withIsr({ replicas, addingReplicas, removingReplicas }: Assignment, isr: number[]): Assignment {
  return { replicas, isr, addingReplicas, removingReplicas };
}

/**
 * The first step towards `target`. It removes no replica, even if it replaces a reassignment in progress.
 * `addingReplicas` still contains everything that was not there before the first one, so cancelling leads back to the
 * original, however often the target has changed.
 */
export function reassigned(current: Assignment, target: readonly number[]): Assignment {
  const removing = without(current.replicas, target);
  const replicas = [...target, ...removing];
  const adding = without(replicas, original(current));
  if (adding.length === 0 && removing.length === 0) return { replicas, isr: current.isr };
  return {
    replicas,
    isr: current.isr,
    addingReplicas: adding.sort(ascending),
    removingReplicas: removing.sort(ascending),
  };
}

/** Removes the new replicas, which may leave the ISR empty. */
export function reverted(current: Assignment): Assignment {
  return { replicas: original(current), isr: without(current.isr, current.addingReplicas) };
}

/**
 * Returns the assignment itself if its reassignment cannot end yet, because a new replica is not in sync. If the list
 * shrinks, the whole target must be in sync, since the ISR could otherwise shrink too (KAFKA-19975). Checked at each
 * change before a leader is elected, since an unclean election removes no replicas.
 */
export function completed(assignment: Assignment, rules: number): Assignment {
  if (!isReassigning(assignment)) return assignment;
  const replicas = without(assignment.replicas, assignment.removingReplicas);
  const isr = without(assignment.isr, assignment.removingReplicas);
  const before = original(assignment);
  const awaitsAll = replicas.length < before.length || !has(rules, 'kafkaReassignmentEnds');
  const awaited = awaitsAll ? replicas : without(replicas, before);
  return isr.length > 0 && awaited.every((id) => isr.includes(id)) ? { replicas, isr } : assignment;
}

/** The replicas before the reassignment. */
function original({ replicas, addingReplicas }: Assignment): number[] {
  return without(replicas, addingReplicas);
}

function without(ids: readonly number[], excluded: readonly number[] = []): number[] {
  return ids.filter((id) => !excluded.includes(id));
}

function ascending(a: number, b: number): number {
  return a - b;
}
