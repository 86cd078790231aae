/**
 * One subscription to the image in a metadata store. Sends the steps from the view's image to the current one. While it
 * has no credit, changes are combined. If too few changes are kept to compute the steps, it sends the whole image.
 */
import { must } from '../../base/errors/assert.ts';
import type { MetadataChange } from '../metadata-change.ts';
import { stepsToImage, stepsToTouched } from './image-steps.ts';
import { changeOf } from './kept-change.ts';
import type { StoreToSubscriber } from './messages.ts';
import { RecordPacker } from './packed-records.ts';
import { packSteps } from './posted-image.ts';
import type { Published, Subscribe, Subscriber } from './subscriber.ts';
import { TouchedRecords } from './touched-records.ts';

/**
 * An unchanged image is resent after this many entries, so that the view's index stays within every store's retained
 * changes and it can continue at another store.
 */
const MAX_UNSENT_ENTRIES = 256;

/** An image that is being sent slice by slice. It does not change in the meantime. */
interface Sending {
  readonly index: number;
  readonly whole: boolean;
  readonly slices: ReturnType<typeof packSteps>;
}

export class ImageSubscriber implements Subscriber {
  credit: number;
  wantedIndex: number;
  readonly #published: Published;
  readonly #subscription: number;
  readonly #packer = new RecordPacker();
  /** The index of the last image that was sent, even if some of its slices still wait. -1: none. */
  #sentIndex: number;
  #whole: boolean;
  #touched = new TouchedRecords();
  #sending: Sending | null = null;

  constructor(published: Published, { subscription, credit, fromIndex, wantedIndex = Infinity }: Subscribe) {
    const { ring } = published;
    this.credit = credit;
    this.wantedIndex = wantedIndex;
    this.#published = published;
    this.#subscription = subscription;
    this.#sentIndex = fromIndex ?? -1;
    this.#whole = fromIndex === null || fromIndex < ring.horizon;
    if (fromIndex === null || this.#whole) return;
    for (let sequence = ring.sequenceAfter(fromIndex); sequence < ring.end; sequence += 1) {
      this.#touched.add(changeOf(ring.indexAt(sequence), must(ring.get(sequence), 'a change that is kept')));
    }
  }

  changed(changes: readonly MetadataChange[]): void {
    if (!this.#whole) for (const change of changes) this.#touched.add(change);
  }

  restored(): void {
    this.#whole = true;
    this.#touched = new TouchedRecords();
  }

  ending(): null {
    return null;
  }

  next(): StoreToSubscriber | null {
    this.#sending ??= this.#begin();
    if (this.#sending === null) return null;
    const { index, whole, slices } = this.#sending;
    const { value: steps, done: last = false } = slices.next();
    if (last) this.#sending = null;
    return { kind: 'subscription:image', subscription: this.#subscription, index, whole, last, records: steps };
  }

  /** Null: the view already knows everything applied here that it wants to know. */
  #begin(): Sending | null {
    const { appliedIndex } = this.#published;
    if (appliedIndex <= this.#sentIndex) return null;
    const isWanted = this.wantedIndex > this.#sentIndex || appliedIndex - this.#sentIndex >= MAX_UNSENT_ENTRIES;
    if (!isWanted && !this.#whole && this.#touched.isEmpty) return null;
    const image = this.#published.image();
    const whole = this.#whole;
    const slices = packSteps(this.#packer, whole ? stepsToImage(image) : stepsToTouched(image, this.#touched));
    this.#sentIndex = appliedIndex;
    this.#whole = false;
    this.#touched = new TouchedRecords();
    return { index: appliedIndex, whole, slices };
  }
}
