/** Steps of an image on their way to the host, in small slices, so that writes can be applied in between. */
import type { BrokerInfo, TopicInfo } from '../model.ts';
import type { ResourceSettings } from '../model.ts';
import type { ImageStep } from './image-steps.ts';
import { watchLimits } from './limits.ts';
import type { PackedRecords, RecordForm, RecordPacker } from './packed-records.ts';
import { RecordReader } from './packed-records.ts';

/** The cost, in steps, of a unit of work that yields no step. */
const STEPS_PER_PART = 4;

/** Yields the slices, at least one, and returns the last. A null is a part of work without a step. */
export function* packSteps(
  packer: RecordPacker,
  steps: Iterable<ImageStep | null>,
): Generator<PackedRecords, PackedRecords, void> {
  let records = 0;
  for (const step of steps) {
    if (records >= watchLimits.maxRecordsPerSlice) {
      yield packer.take();
      records = 0;
    }
    if (step !== null) packStep(packer, step);
    records += step === null ? STEPS_PER_PART : 1;
  }
  return packer.take();
}

export function* readSteps(packed: PackedRecords, form: RecordForm = 'frozen'): Generator<ImageStep, void, void> {
  const reader = new RecordReader(packed, form);
  while (!reader.atEnd) yield readStep(reader);
}

function packStep(packer: RecordPacker, step: ImageStep): void {
  packer.text(step.kind);
  switch (step.kind) {
    case 'partition':
      packer.partition(step.info);
      return;
    case 'brokerGone':
      packer.number(step.id);
      return;
    case 'topicGone':
      packer.text(step.name);
      return;
    default:
      packer.object(step.info);
  }
}

function readStep(reader: RecordReader): ImageStep {
  const kind = reader.text() as ImageStep['kind'];
  switch (kind) {
    case 'partition':
      return { kind, info: reader.partition() };
    case 'brokerGone':
      return { kind, id: reader.number() };
    case 'topicGone':
      return { kind, name: reader.text() };
    case 'broker':
      return { kind, info: reader.object() as BrokerInfo };
    case 'settings':
      return { kind, info: reader.object() as ResourceSettings };
    default:
      return { kind, info: reader.object() as TopicInfo };
  }
}
