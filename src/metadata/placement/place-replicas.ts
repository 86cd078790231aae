/**
 * Places the replicas of new partitions. It checks what every strategy needs, and lets the requested one create the
 * lists. The first replica of each list is the preferred leader. The result depends only on the image and the request.
 */
import type { OperationResult } from '../operation-result.ts';
import { counted } from '../../base/text/words.ts';
import { rejected } from '../operation-result.ts';
import type { ReadableImage } from '../image.ts';
import { MAX_REPLICAS_PER_OPERATION } from '../limits.ts';
import type { Strategy, TopicConfig } from '../model.ts';
import { atOnce } from '../long-work.ts';
import { countLoads } from './broker-loads.ts';
import { createDraw } from './draw.ts';
import { placeByResources } from './resource.ts';
import { placeRoundRobin } from './round-robin.ts';
import { placeStriped } from './striped.ts';
import { isActive } from '../broker-states.ts';
import { listUsableBrokers } from './usable-brokers.ts';

export interface PlacementRequest {
  readonly topic: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly strategy: Strategy;
  /** The seed in the operation. */
  readonly seed: number;
  /** The topic's settings, which limit the size of its partitions. */
  readonly config: Readonly<TopicConfig>;
  /** The replicas of the topic's existing partitions, by number. Empty for a new topic. */
  readonly existing: readonly (readonly number[])[];
}

/**
 * Returns a list of replicas for each partition. Errors: NotEnoughBrokers. InvalidArgument if one operation may not
 * place this many.
 */
export function placeReplicas(image: ReadableImage, request: PlacementRequest): OperationResult<number[][]> {
  const { partitions, replicationFactor, strategy, topic, seed } = request;
  if (partitions * replicationFactor > MAX_REPLICAS_PER_OPERATION) {
    return rejected(
      'InvalidArgument',
      `An operation can create at most ${MAX_REPLICAS_PER_OPERATION} replicas, but this one needs ${partitions * replicationFactor}.`,
    );
  }
  const usable = listUsableBrokers(image);
  const active = usable.filter(isActive);
  const brokers = strategy === 'roundRobin' ? active : usable;
  if (brokers.length < replicationFactor) {
    const wanted = strategy === 'roundRobin' ? 'alive' : 'registered and not draining';
    return rejected(
      'NotEnoughBrokers',
      `The replication factor ${replicationFactor} exceeds the number of brokers that are ${wanted}, which is ${brokers.length}.`,
    );
  }
  if (active.length === 0)
    return rejected('NotEnoughBrokers', 'Every broker that may take replicas is fenced. Start or unfence a broker.');
  switch (strategy) {
    case 'roundRobin':
      return { value: placeRoundRobin(brokers, partitions, replicationFactor) };
    case 'striped':
      return { value: placeStriped(brokers, request, createDraw(seed, topic)) };
    case 'resource': {
      const lists = placeByResources(brokers, atOnce(countLoads(image, brokers)), request, createDraw(seed, topic));
      if (lists.length === partitions) return { value: lists };
      return rejected(
        'NotEnoughBrokers',
        `The brokers have disk space for only ${lists.length} of ${counted(partitions, 'partition')}.`,
      );
    }
  }
}
