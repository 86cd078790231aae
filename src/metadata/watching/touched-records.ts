/**
 * The records that have changed since a view was last updated. Each is sent only once, in its current form, so a slow
 * view is never behind by more than the number of records. Views do not contain groups.
 */
import { must } from '../../base/errors/assert.ts';
import type { RecordChange, Replaced } from '../image.ts';
import type { MetadataChange } from '../metadata-change.ts';
import { settingsKey, type ResourceSettings } from '../model.ts';

interface TouchedTopic {
  /** The topic may be a new one of the same name, so nothing known about it is valid. */
  whole: boolean;
  /** The topic's own record has changed. */
  info: boolean;
  readonly partitions: Set<number>;
}

export class TouchedRecords {
  readonly brokers = new Set<number>();
  readonly topics = new Map<string, TouchedTopic>();
  /** The changed settings, by key. */
  readonly settings = new Map<string, ResourceSettings>();

  get isEmpty(): boolean {
    return this.brokers.size === 0 && this.topics.size === 0 && this.settings.size === 0;
  }

  add({ records }: MetadataChange): void {
    for (const change of records) this.#addRecord(change);
  }

  #addRecord(change: RecordChange): void {
    switch (change.kind) {
      case 'broker':
        this.brokers.add(sideOf(change).id);
        return;
      case 'topic':
        this.#topic(sideOf(change).name).info = true;
        return;
      case 'partition': {
        const { topic, partition } = sideOf(change);
        this.#topic(topic).partitions.add(partition);
        return;
      }
      case 'topicAndPartitions':
        this.#topic(sideOf(change).info.name).whole = true;
        return;
      case 'settings': {
        const { kind, name } = sideOf(change);
        this.settings.set(settingsKey({ kind, name }), change.after ?? { kind, name, values: {} });
        return;
      }
      default: // views do not contain this kind
    }
  }

  #topic(name: string): TouchedTopic {
    return this.topics.getOrInsertComputed(name, () => ({ whole: false, info: false, partitions: new Set() }));
  }
}

function sideOf<Kept>({ before, after }: Replaced<Kept>): Readonly<Kept> {
  return must(after ?? before, 'a side of the change');
}
