/** The indexes that a state machine derives from its image, so that an operation need not scan all records. */
import { OffsetIndex } from './groups/offset-index.ts';
import type { ReadableImage, RecordChange } from './image.ts';
import { ReplicaIndex } from './partitions/replica-index.ts';

export interface Indexes {
  readonly replicas: ReplicaIndex;
  readonly offsets: OffsetIndex;
}

export function indexesOf(image: ReadableImage): Indexes {
  return { replicas: ReplicaIndex.of(image), offsets: OffsetIndex.of(image) };
}

export function followChanges({ replicas, offsets }: Indexes, changes: readonly RecordChange[]): void {
  replicas.follow(changes);
  offsets.follow(changes);
}
