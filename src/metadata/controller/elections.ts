/**
 * Automatic leader elections. As in KRaft, two passes scan all partitions at fixed intervals. If a pass hits its limit,
 * the next follows at once.
 */
import type { ControllerPart } from './controller-part.ts';
import { findPartition, findTopic, type Image } from '../image.ts';
import type { Operation, PartitionInfo } from '../model.ts';
import type { ElectionKind, OperationData } from '../operations.ts';
import { findElections } from '../partitions/elections.ts';
import type { Moment } from '../../consensus/state-machine/hosted-controller.ts';
import { clusterSetting } from '../settings/cluster-settings.ts';

const MIN_INTERVAL_MS = 100;
/** A pass without effect after this time may have been dropped on its way into the log, and is repeated. */
const PASS_AGAIN_MS = 1_000;

export class PeriodicElections implements ControllerPart {
  readonly #pass: (image: Image) => ElectionPass;
  readonly #intervalOf: (image: Image) => number;
  #intervalMs = Number.POSITIVE_INFINITY;
  #passedAt = 0;
  #hasMore = false;
  /**
   * The last partition of an incomplete pass, as it was before. The next pass begins once another record replaces it.
   */
  #last: PartitionInfo | null = null;

  constructor(pass: (image: Image) => ElectionPass, intervalOf: (image: Image) => number) {
    this.#pass = pass;
    this.#intervalOf = intervalOf;
  }

  get isUnfinished(): boolean {
    return this.#hasMore;
  }

  lead({ now }: Moment): void {
    this.#passedAt = now;
    this.#hasMore = false;
    this.#last = null;
  }

  operations(image: Image, { now }: Moment): Operation[] {
    const hasShown = this.#last !== null && partitionOf(image, this.#last) !== this.#last;
    this.#intervalMs = Math.max(MIN_INTERVAL_MS, this.#intervalOf(image));
    if (now < this.nextDueAt() && !hasShown) return [];
    const { operations, hasMore } = this.#pass(image);
    this.#passedAt = now;
    this.#hasMore = hasMore;
    this.#last = hasMore ? lastOf(image, operations) : null;
    return [...operations];
  }

  nextDueAt(): number {
    return this.#passedAt + (this.#hasMore ? PASS_AGAIN_MS : this.#intervalMs);
  }
}

function partitionOf(
  image: Image,
  { topic, partition }: Pick<PartitionInfo, 'topic' | 'partition'>,
): PartitionInfo | null {
  const record = findTopic(image, topic);
  return (record && findPartition(record, partition)) ?? null;
}

function lastOf(image: Image, operations: readonly Operation[]): PartitionInfo | null {
  const data = operations.at(-1)?.data as OperationData['elect_leaders'] | undefined;
  const last = data?.partitions?.at(-1);
  return last === undefined ? null : partitionOf(image, last);
}

/** KRaft's limit. */
const MAX_ELECTIONS_PER_PASS = 1_000;

export interface ElectionPass {
  /** At most one operation. Each partition is checked again when it is applied. */
  readonly operations: readonly Operation[];
  /** There may be more to elect. The next pass is due as soon as these operations are applied. */
  readonly hasMore: boolean;
}

const NO_PASS: ElectionPass = { operations: [], hasMore: false };

/**
 * Looks at all partitions for elections that are due. The number is limited, so that no operation delays the others for
 * long.
 */
function passOver(image: Image, kind: ElectionKind): ElectionPass {
  const found = findElections(image, kind, MAX_ELECTIONS_PER_PASS);
  if (found.length === 0) return NO_PASS;
  const partitions = found.map(({ topic, partition }) => ({ topic, partition }));
  const data: OperationData['elect_leaders'] = { kind, partitions };
  return { operations: [{ type: 'elect_leaders', data }], hasMore: found.length === MAX_ELECTIONS_PER_PASS };
}

/**
 * Returns leadership to preferred replicas that are in sync again, after a fence or a shutdown took it away. KRaft runs
 * such a pass every 300 s (`leader.imbalance.check.interval.seconds`).
 */
export function balanceLeaders(image: Image): ElectionPass {
  return clusterSetting(image, 'auto.leader.rebalance.enable') ? passOver(image, 'preferred') : NO_PASS;
}

/**
 * Elects leaders for partitions that have none but could have one: because their topic has since allowed unclean
 * elections, or because an operator left them without a leader. Elections that follow from a broker's change happen
 * when that change is applied, not here. KRaft runs such a pass every 300 s (`unclean.leader.election.interval.ms`).
 */
export function electLeaderless(image: Image): ElectionPass {
  return passOver(image, 'online');
}
