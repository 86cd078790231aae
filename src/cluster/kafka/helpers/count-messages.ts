/** `cluster.countMessages()`: asks each broker once, and never waits for a leader. */
import { invalid } from '../../../base/errors/errors.ts';
import type { FindEnds } from '../../../metadata/store/consumer-groups.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';

/** The most topics in one call, since the store limits the number of pending reads. */
const MAX_TOPICS = 1_000;

export async function countMessages(
  store: MetadataStore,
  findEnds: FindEnds,
  given: unknown,
): Promise<(number | null)[]> {
  const names: unknown[] | null = Array.isArray(given) && given.length <= MAX_TOPICS ? Array.from(given) : null;
  if (names?.every((name) => typeof name === 'string') !== true) {
    throw invalid(`topics must be an array of at most ${MAX_TOPICS} names, such as ['orders'].`);
  }
  const topics = await Promise.all(names.map((name) => store.getTopic(name, { consistency: 'local' })));
  const partitions = topics.flatMap((info) =>
    Array.from({ length: info?.numPartitions ?? 0 }, (_, partition) => ({ topic: info?.name ?? '', partition })),
  );
  const offsets = await findEnds(
    partitions.flatMap((topicPartition) => [{ ...topicPartition, side: 'start' as const }, topicPartition]),
  );
  let next = 0;
  return topics.map((info) =>
    info === undefined ? null : sumOf(offsets.slice(next, (next += 2 * info.numPartitions))),
  );
}

/** `offsets`: the start and then the end of each partition. */
function sumOf(offsets: readonly (number | null)[]): number | null {
  let sum = 0;
  for (let at = 0; at < offsets.length; at += 2) {
    const start = offsets[at] ?? null;
    const end = offsets[at + 1] ?? null;
    if (start === null || end === null) return null;
    sum += Math.max(0, end - start);
  }
  return sum;
}
