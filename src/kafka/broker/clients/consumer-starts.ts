/**
 * Tracks consumers that looked up a partition's end offset and started reading there. The record outlives the
 * connection, since a test has usually closed its consumers by the time it reports a failure.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import type { Request } from '../../protocol/frames.ts';
import type { listOffsets } from '../../protocol/schemas/records.ts';
import { partitionId } from '../../../metadata/model.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { LateStart } from './activity.ts';
import type { NamedPartition } from '../log/partition-state.ts';

const LATEST = -1;
const MAX_REMEMBERED = 1_000;

export class ConsumerStarts {
  /** The end offset that each client last looked up, by `keyOf`. */
  readonly #ends = new Map<string, number>();
  readonly #late = new Map<string, LateStart>();

  /** Call this with each response to ListOffsets. */
  listed({ header, message }: Request, response: ResponseOf<typeof listOffsets>): void {
    const asked = (message as RequestOf<typeof listOffsets>).topics.flatMap(({ name, partitions }) =>
      partitions.filter(({ timestamp }) => timestamp === LATEST).map((each) => partitionId(name, each.partitionIndex)),
    );
    const wanted = new Set(asked);
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex: partition, offset = 0 } of partitions) {
        if (offset > 0 && wanted.has(partitionId(topic, partition)))
          setNewest(this.#ends, keyOf(header.clientId ?? '', { topic, partition }), offset, MAX_REMEMBERED);
      }
    }
  }

  /** Call this when a connection asks for a partition for the first time. */
  began(start: LateStart): void {
    const key = keyOf(start.clientId, start);
    if (this.#ends.get(key) === start.offset) setNewest(this.#late, key, start, MAX_REMEMBERED);
    this.#ends.delete(key);
  }

  list(): LateStart[] {
    return [...this.#late.values()];
  }

  reset(): void {
    this.#ends.clear();
    this.#late.clear();
  }
}

function keyOf(clientId: string, { topic, partition }: NamedPartition): string {
  return `${partitionId(topic, partition)} ${clientId}`;
}
