/**
 * The ids of topics, which distinguish a topic from an earlier one of the same name. They are computed from the name
 * and the place in the log at which the topic was created, so that all nodes agree.
 */
import type { TopicInfo } from './model.ts';
import { hashOf } from './buckets.ts';

const SEEDS = [0x811c_9dc5, 0x1b87_3593] as const;
const TWO_TO_32 = 2 ** 32;
const bytes = Buffer.alloc(16);

/** 128 bits as URL-safe Base64, as Kafka's tools print them. `created`: a log index. */
export function makeTopicId(name: string, created: number): string {
  // Without the first bit, the text never begins with a dash, which tools take for an option.
  bytes.writeUInt32BE(hashOf(name, SEEDS[0]) >>> 1, 0);
  bytes.writeUInt32BE(hashOf(name, SEEDS[1]), 4);
  bytes.writeUInt32BE(Math.floor(created / TWO_TO_32) >>> 0, 8);
  bytes.writeUInt32BE(created >>> 0, 12);
  return bytes.toString('base64url');
}

/** The topic's id. For a topic from before there were ids, it is derived from the creation time. */
export function topicIdOf({ id, name, createdAt }: Readonly<TopicInfo>): string {
  return id ?? makeTopicId(name, createdAt);
}

export function isTopicId(text: string): boolean {
  return /^[A-Za-z0-9_-]{22}$/.test(text);
}
