/**
 * The metadata that all brokers follow: the production state machine without the nodes that replicate it. An operation
 * is applied as soon as it arrives, and each broker learns of the result at its own time.
 */
import { assert } from '../../base/errors/assert.ts';
import type { OperationResult } from '../../metadata/operation-result.ts';
import { findGroup } from '../../metadata/groups/group-image.ts';
import { OffsetVersions } from '../../metadata/groups/offset-versions.ts';
import { findOffset } from '../../metadata/groups/offsets.ts';
import type { Image } from '../../metadata/image.ts';
import { createMetadataMachine } from '../../metadata/metadata-state-machine.ts';
import type { PartitionInfo } from '../../metadata/model.ts';
import type { OperationData, OperationType } from '../../metadata/operations.ts';
import { stepsToImage } from '../../metadata/watching/image-steps.ts';
import { ViewDraft } from '../../metadata/watching/view-draft.ts';
import { ViewImage } from '../../metadata/watching/view-image.ts';
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { NotYet } from '../../consensus/state-machine/state-machine.ts';

export interface Proposed {
  readonly type: OperationType;
  readonly data: OperationData[OperationType];
}

const encoder = new TextEncoder();

export class SimulatedMetadata {
  readonly offsetVersions = new OffsetVersions();
  readonly machine = createMetadataMachine(this.offsetVersions);
  readonly #nowMs: () => number;
  /** Called after each operation that changed something. */
  changed: () => void = () => undefined;
  image = ViewImage.empty;
  /** The index of the last operation, as in a log. */
  index = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.machine.begin();
    this.machine.useRules(NEWEST_RULES);
    this.machine.end();
  }

  apply<Type extends OperationType>(type: Type, data: OperationData[Type]): OperationResult {
    this.index += 1;
    const timestamp = Math.floor(this.#nowMs());
    this.machine.begin();
    const operation = encoder.encode(JSON.stringify({ type, data, timestamp, placementSeed: this.index }));
    const response = this.machine.apply(operation, { index: this.index });
    this.machine.end();
    const draft = new ViewDraft(this.image, true);
    for (const step of stepsToImage(this.machine.image())) draft.take(step);
    const image = draft.finish();
    if (image !== this.image) {
      this.image = image;
      this.changed();
    }
    return response;
  }

  propose({ type, data }: Proposed): OperationResult {
    return this.apply(type, data);
  }

  /** Only for queries that can be answered at once. */
  query(query: unknown): OperationResult {
    const response = this.machine.query(query);
    assert(!(response instanceof NotYet), 'an answer at once');
    return response;
  }

  committedOffset(groupId: string, partition: Readonly<PartitionInfo>): number | undefined {
    const record = findGroup(this.machine.image(), groupId);
    return record && findOffset(record.offsets, partition)?.offset;
  }

  /** The metadata image as the state machine holds it. */
  get stored(): Image {
    return this.machine.image();
  }

  partitions(): readonly Readonly<PartitionInfo>[] {
    return this.image.listTopics().flatMap(({ name }) => this.image.listPartitions(name));
  }
}
