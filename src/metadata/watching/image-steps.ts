/**
 * The steps that turn a view's image into a later one. Each contains a record in its final form, and not the changes in
 * between. They cover a whole image, or only the records that were changed.
 */
import type { Image, TopicRecord } from '../image.ts';
import { findBroker, findPartition, findTopic, listPartitionsOf } from '../image.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from '../model.ts';
import type { ResourceSettings } from '../model.ts';
import type { TouchedRecords } from './touched-records.ts';

export type ImageStep =
  | { readonly kind: 'broker'; readonly info: Readonly<BrokerInfo> }
  | { readonly kind: 'brokerGone'; readonly id: number }
  | { readonly kind: 'topic'; readonly info: Readonly<TopicInfo> }
  /** The topic has only the partitions in the steps that follow. */
  | { readonly kind: 'wholeTopic'; readonly info: Readonly<TopicInfo> }
  | { readonly kind: 'topicGone'; readonly name: string }
  | { readonly kind: 'partition'; readonly info: Readonly<PartitionInfo> }
  /** Without values: there are no settings any more. */
  | { readonly kind: 'settings'; readonly info: ResourceSettings };

export function* stepsToImage(image: Image): Generator<ImageStep, void, void> {
  for (const bucket of image.brokers) for (const info of bucket.values()) yield { kind: 'broker', info };
  for (const bucket of image.topics) for (const record of bucket.values()) yield* stepsToTopic(record);
  for (const info of image.settings.values()) yield { kind: 'settings', info };
}

export function* stepsToTouched(image: Image, touched: TouchedRecords): Generator<ImageStep, void, void> {
  for (const id of touched.brokers) {
    const info = findBroker(image, id);
    yield info === undefined ? { kind: 'brokerGone', id } : { kind: 'broker', info };
  }
  for (const [name, { whole, info, partitions }] of touched.topics) {
    const record = findTopic(image, name);
    if (record === undefined) yield { kind: 'topicGone', name };
    else if (whole) yield* stepsToTopic(record);
    else {
      if (info) yield { kind: 'topic', info: record.info };
      yield* stepsToPartitions(record, partitions);
    }
  }
  for (const info of touched.settings.values()) yield { kind: 'settings', info };
}

function* stepsToTopic(record: TopicRecord): Generator<ImageStep, void, void> {
  yield { kind: 'wholeTopic', info: record.info };
  for (const info of listPartitionsOf(record)) yield { kind: 'partition', info };
}

function* stepsToPartitions(record: TopicRecord, numbers: Iterable<number>): Generator<ImageStep, void, void> {
  for (const number of numbers) {
    const info = findPartition(record, number);
    if (info !== undefined) yield { kind: 'partition', info };
  }
}
