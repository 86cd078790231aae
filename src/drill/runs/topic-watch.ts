/** Follows the creation of topics during one run, since a test may delete them before it ends. */
import type { TopicInfo } from '../../metadata/model.ts';
import type { MetadataStore } from '../../metadata/store/metadata-store.ts';

export class TopicWatch {
  /** In the order of their creation, with their latest settings. */
  readonly topics: TopicInfo[];
  /** Is called for each new topic. */
  onTopic: (topic: TopicInfo) => void = () => undefined;

  /** The watch ends with the store. */
  constructor(store: MetadataStore, existing: readonly TopicInfo[]) {
    this.topics = [...existing];
    // A test may break the metadata on purpose. Topics that are missed then get no fault that needs their settings.
    this.#follow(store).catch(() => undefined);
  }

  async #follow(store: MetadataStore): Promise<void> {
    for await (const { events } of store.watch()) {
      for (const event of events) {
        if (event.kind !== 'topic' || event.after === undefined) continue;
        const at = this.topics.findIndex(({ name }) => name === event.key);
        this.topics[at === -1 ? this.topics.length : at] = event.after;
        if (event.before === undefined) this.onTopic(event.after);
      }
    }
  }
}
