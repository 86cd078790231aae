/**
 * The placement of replicas in the naive model: round-robin where the strategy asks for it. For other strategies, it
 * takes the lists of the state machine, if the rules allow them.
 */
import type { BrokerInfo } from '../../src/metadata/model.ts';
import type { OperationData } from '../../src/metadata/operations.ts';
import { defectOf } from './placement/defects.ts';
import { require } from './refusal.ts';

/** `partitions` counts the new ones, which follow those that the topic has. */
export type WantedPlacement = Pick<
  OperationData['create_topic'],
  'name' | 'partitions' | 'replicationFactor' | 'strategy'
>;

/**
 * `placed` contains all lists of the topic, which end with those of the new partitions. After a mere validation there
 * are none, and any valid lists are returned.
 */
export function placedLists(
  registered: readonly BrokerInfo[],
  { partitions, replicationFactor, strategy }: WantedPlacement,
  placed: number[][],
): number[][] {
  const storing = registered.filter(({ logs }) => logs !== undefined);
  const isStored = storing.some(({ status }) => status === 'alive');
  const brokers = [...(isStored ? storing : registered)].sort((a, b) => a.id - b.id);
  const alive = brokers.filter(({ status }) => status === 'alive').map(({ id }) => id);
  if (strategy !== 'roundRobin') {
    const usable = brokers.filter(({ status }) => status !== 'draining');
    require(usable.length >= replicationFactor && alive.length > 0, 'NotEnoughBrokers');
    if (placed.length === 0)
      return Array.from({ length: partitions }, () => distinct(alive, usable, replicationFactor));
    const lists = placed.slice(-partitions);
    for (const replicas of lists) requireWellPlaced(replicas, replicationFactor, usable);
    return lists;
  }
  require(alive.length >= replicationFactor, 'NotEnoughBrokers');
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: replicationFactor }, (__, place) => alive[(partition + place) % alive.length] ?? 0),
  );
}

/** Any distinct brokers will do, since these lists are not visible anywhere. */
function distinct(alive: readonly number[], usable: readonly BrokerInfo[], factor: number): number[] {
  return [...new Set([...alive, ...usable.map(({ id }) => id)])].slice(0, factor);
}

/**
 * The properties that every rack-aware strategy must achieve. Anything else is a bug of the strategy, and not a
 * refusal.
 */
function requireWellPlaced(replicas: readonly number[], factor: number, usable: readonly BrokerInfo[]): void {
  const defect = defectOf(replicas, factor, usable);
  if (defect !== undefined) throw new Error(`replicas [${replicas.join()}]: ${defect}`);
}
