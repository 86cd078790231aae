/**
 * One subscription to the changes in a metadata store. Sends the kept changes after its index, several in one message.
 */
import { must } from '../../base/errors/assert.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { MetadataChange } from '../metadata-change.ts';
import { changeOf, sizeOfChange } from './kept-change.ts';
import { watchLimits } from './limits.ts';
import type { StoreToSubscriber } from './messages.ts';
import { RecordPacker } from './packed-records.ts';
import { packChanges } from './posted-changes.ts';
import type { Published, Subscribe, Subscriber } from './subscriber.ts';

export class ChangeSubscriber implements Subscriber {
  credit: number;
  readonly #published: Published;
  readonly #subscription: number;
  readonly #packer = new RecordPacker();
  /** Everything up to this index was sent. */
  #throughIndex: number;
  /** Whether this store has retained every change since the subscription began. */
  #begun = false;

  constructor(published: Published, { subscription, credit, fromIndex }: Subscribe) {
    this.credit = credit;
    this.#published = published;
    this.#subscription = subscription;
    this.#throughIndex = must(fromIndex, 'changes are told from an index on');
  }

  /** Nothing to do here, since the changes are read from the ring. */
  changed(): void {
    // Nothing must be recorded.
  }

  restored(): void {
    this.#begun = false;
  }

  ending(): ErrorValue | null {
    const { horizon } = this.#published.ring;
    if (this.#throughIndex >= horizon) {
      this.#begun = true;
      return null;
    }
    if (this.#begun) {
      const message = `The watcher fell more than ${watchLimits.maxKeptChanges} changes behind.`;
      return { code: 'SlowConsumer', message, details: { resumeFrom: this.#throughIndex } };
    }
    const message = `The changes after index ${this.#throughIndex} are no longer retained. Continue from ${horizon} or later.`;
    return { code: 'Compacted', message, details: { oldestIndex: horizon } };
  }

  next(): StoreToSubscriber | null {
    const { ring, appliedIndex } = this.#published;
    const changes: MetadataChange[] = [];
    let sequence = ring.sequenceAfter(this.#throughIndex);
    let records = 0;
    for (; sequence < ring.end && changes.length < watchLimits.maxChangesPerMessage; sequence += 1) {
      const kept = must(ring.get(sequence), 'a change that is kept');
      records += sizeOfChange(kept);
      if (changes.length > 0 && records > watchLimits.maxRecordsPerMessage) break;
      changes.push(changeOf(ring.indexAt(sequence), kept));
    }
    const throughIndex = sequence === ring.end ? appliedIndex : (changes.at(-1)?.index ?? 0);
    if (throughIndex <= this.#throughIndex) return null;
    this.#throughIndex = throughIndex;
    const packed = changes.length === 0 ? null : packChanges(this.#packer, changes);
    return { kind: 'subscription:changes', subscription: this.#subscription, throughIndex, records: packed };
  }
}
