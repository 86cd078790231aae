/**
 * The settings of brokers that are the defaults of topics. As in Kafka, they are not stored with a topic, so they also
 * hold for topics that existed before they were given.
 */
import { releaseOf, type Release } from '../../protocol/releases.ts';
import { InputReader } from '../../../metadata/input-reader.ts';
import { changedSettingsOf } from '../../../metadata/settings/kafka-settings.ts';
import type { TopicConfig } from '../../../metadata/model.ts';
import { MAX_LONG } from '../../../metadata/settings/setting-values.ts';
import { setByName } from '../../../metadata/settings/topic-config.ts';

/** Validated values, by topic setting name. */
export type GivenTopicDefaults = Readonly<Record<string, string>>;

const BOTH_LIMITS = 'message.timestamp.difference.max.ms';
const UNLIMITED = String(MAX_LONG);

export class TopicDefaults {
  readonly #given: GivenTopicDefaults;
  readonly #hasBothLimits: boolean;
  readonly #applied = new WeakMap<Readonly<TopicConfig>, Readonly<TopicConfig>>();

  constructor(given: GivenTopicDefaults = {}, release: Release = releaseOf({})) {
    this.#given = given;
    this.#hasBothLimits = release.hasTopicSetting(BOTH_LIMITS);
  }

  /** Returns the settings in force for a topic. The same `config` gives the same object. */
  apply(config: Readonly<TopicConfig>): Readonly<TopicConfig> {
    if (Object.keys(this.#given).length === 0 && !this.#hasBothLimits) return config;
    const known = this.#applied.get(config);
    if (known !== undefined) return known;
    const own = changedSettingsOf(config);
    const unset = Object.entries(this.#given).filter(([name]) => !(name in own));
    const applied = setByName(config, new InputReader(Object.fromEntries(unset)));
    if (this.#hasBothLimits) putTimestampLimits(applied.extra);
    this.#applied.set(config, applied);
    return applied;
  }
}

/**
 * Before Kafka 4.0, one setting limits timestamps on each side that has no limit of its own. By default there is none.
 */
function putTimestampLimits(extra: Record<string, string>): void {
  for (const name of ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms']) {
    if ((extra[name] ?? UNLIMITED) === UNLIMITED) extra[name] = extra[BOTH_LIMITS] ?? UNLIMITED;
  }
}
