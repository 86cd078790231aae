/** The versions that Kafka 4 has removed (KIP-896). Older clients still send them, so only strict brokers refuse them. */
import type { Api } from '../../../kafka/protocol/api.js';

const OLDEST_IN_KAFKA: Readonly<Partial<Record<string, number>>> = {
  Produce: 3,
  Fetch: 4,
  ListOffsets: 1,
  OffsetCommit: 2,
  OffsetFetch: 1,
  CreateTopics: 2,
  DeleteTopics: 1,
};

export function oldestInKafka({ name, oldest }: Api): number {
  return OLDEST_IN_KAFKA[name] ?? oldest;
}

/** Kafka lists Produce from version 0, since librdkafka would otherwise not compress. */
export function oldestListedByKafka(api: Api): number {
  return api.name === 'Produce' ? 0 : oldestInKafka(api);
}
