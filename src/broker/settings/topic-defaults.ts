/**
 * The settings of brokers that are the defaults of topics. As in Kafka, they are not stored with a topic, so they also
 * hold for topics that existed before they were given.
 */
import { InputReader } from '../../metadata/input-reader.js';
import { changedSettingsOf } from '../../metadata/settings/kafka-settings.js';
import type { TopicConfig } from '../../metadata/model.js';
import { setByName } from '../../metadata/settings/topic-config.js';

/** Checked values under the names that topics have for them. */
export type GivenTopicDefaults = Readonly<Record<string, string>>;

export class TopicDefaults {
  readonly #given: GivenTopicDefaults;
  readonly #applied = new WeakMap<Readonly<TopicConfig>, Readonly<TopicConfig>>();

  constructor(given: GivenTopicDefaults = {}) {
    this.#given = given;
  }

  /** Returns the settings in force for a topic. The same `config` gives the same object. */
  apply(config: Readonly<TopicConfig>): Readonly<TopicConfig> {
    if (Object.keys(this.#given).length === 0) return config;
    const known = this.#applied.get(config);
    if (known !== undefined) return known;
    const own = changedSettingsOf(config);
    const unset = Object.entries(this.#given).filter(([name]) => !(name in own));
    const applied = setByName(config, new InputReader(Object.fromEntries(unset)));
    this.#applied.set(config, applied);
    return applied;
  }
}
