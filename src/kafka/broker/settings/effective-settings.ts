/**
 * The settings of one broker as Kafka ranks them: what a client has set for this broker, what it has set for all, what
 * was given at the start, and Kafka's default.
 */
import { releaseOf, type Release } from '../../protocol/releases.ts';
import { settingsKey } from '../../../metadata/model.ts';
import { canonicalText } from '../../../metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../metadata/settings/topic-settings.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import { findSetting, ruleOf, SETTINGS, type GivenLimits } from './catalog.ts';
import type { GivenTopicDefaults } from './topic-defaults.ts';

/** Kafka's numbers for where a value comes from. */
export const Source = { topic: 1, broker: 2, cluster: 3, option: 4, default: 5, group: 8 } as const;
/** A new cluster with eligible leader replicas sets this one for all its brokers. */
export const SET_FOR_CLUSTER = 'min.insync.replicas';

export interface Synonym {
  readonly name: string;
  readonly value: string;
  readonly source: number;
}

type Values = Readonly<Record<string, string>>;

interface Given {
  readonly config?: GivenLimits;
  readonly topicDefaults?: GivenTopicDefaults;
  readonly givenTexts?: Values;
  readonly kafkaVersion?: string;
}

const NONE: Values = {};
/**
 * Without a prototype, V8 stores the fields in a hash table. Otherwise it would create a hidden class for each of some
 * 300 names.
 */
function valuesOf(entries: readonly (readonly [string, string | number | undefined])[]): Values {
  const values = Object.create(null) as Record<string, string>;
  for (const [name, value] of entries) if (value !== undefined) values[name] = String(value);
  return values;
}

const OWN_DEFAULTS = valuesOf(SETTINGS.filter(({ effect }) => effect === 'limit').map(({ name, own }) => [name, own]));

const knownDefaults = new Map<Release, Values>();

/** The release's defaults. The broker synonym of a former topic setting is that setting's name prefixed with `log.`. */
function defaultsIn(release: Release): Values {
  const former = [...TOPIC_SETTINGS].filter(([name, { isFormer }]) => isFormer && release.hasTopicSetting(name));
  return knownDefaults.getOrInsertComputed(release, () =>
    valuesOf([
      ...SETTINGS.map((each) => [each.name, release.formerDefaultOf(each.topic ?? '') ?? each.default] as const),
      ...former.map(([name, setting]) => [`log.${name}`, release.formerDefaultOf(name) ?? setting.default] as const),
    ]),
  );
}

export function storedSettings({ settings }: ViewImage, name: string): Values {
  return settings.get(settingsKey({ kind: 'broker', name }))?.values ?? NONE;
}

export class EffectiveSettings {
  readonly release: Release;
  /** What is set for all brokers. */
  readonly ofCluster: Values;
  /** These three fields use the topic setting names. The sources cover only what clients have set. */
  readonly topicDefaults: GivenTopicDefaults;
  readonly changedTopicDefaults: GivenTopicDefaults;
  readonly topicSources: Readonly<Record<string, number>>;
  readonly #given: Given;
  readonly #id: string;
  readonly #own: Values;
  readonly #cluster: Values;
  readonly #layers: readonly (readonly [source: number, Values])[];
  #forCluster: EffectiveSettings | undefined;

  static of(given: Given, image: ViewImage, id: string): EffectiveSettings {
    return new EffectiveSettings(given, id, storedSettings(image, id), storedSettings(image, ''));
  }

  constructor(given: Given, id: string, own: Values, cluster: Values) {
    this.#given = given;
    this.#id = id;
    this.#own = own;
    this.#cluster = cluster;
    const started = { ...OWN_DEFAULTS, ...given.givenTexts, ...valuesOf(Object.entries(given.config ?? {})) };
    this.release = releaseOf(given);
    const minIsr = given.topicDefaults?.[SET_FOR_CLUSTER] ?? '1';
    this.ofCluster = this.release.has('eligibleLeaders') ? { [SET_FOR_CLUSTER]: minIsr, ...cluster } : cluster;
    this.#layers = [
      [Source.broker, own],
      [Source.cluster, this.ofCluster],
      [Source.option, started],
      [Source.default, defaultsIn(this.release)],
    ];
    const ofBroker = forTopics(own);
    this.changedTopicDefaults = forTopics(cluster);
    this.topicDefaults = { ...given.topicDefaults, ...this.changedTopicDefaults, ...ofBroker };
    this.topicSources = Object.fromEntries([
      ...Object.keys(this.changedTopicDefaults).map((name) => [name, Source.cluster] as const),
      ...Object.keys(ofBroker).map((name) => [name, Source.broker] as const),
    ]);
  }

  /** The settings without this broker's own overrides. */
  get forCluster(): EffectiveSettings {
    return (this.#forCluster ??= new EffectiveSettings(this.#given, this.#id, NONE, this.#cluster));
  }

  /**
   * The `num.partitions` that a launcher has stored while it borrows the cluster. Clients cannot change this setting.
   */
  get lentPartitions(): number | undefined {
    const count = Number(this.#cluster['num.partitions']);
    return Number.isInteger(count) && count > 0 ? count : undefined;
  }

  /** The names of the settings that were explicitly set. */
  get names(): string[] {
    return [...new Set(this.#layers.slice(0, -1).flatMap(([, values]) => Object.keys(values)))];
  }

  isCurrent(image: ViewImage): boolean {
    return storedSettings(image, this.#id) === this.#own && storedSettings(image, '') === this.#cluster;
  }

  /** Finds all values for these names, with the effective one first. */
  find(names: readonly string[]): Synonym[] {
    return this.#layers.flatMap(([source, values]) =>
      names.filter((name) => Object.hasOwn(values, name)).map((name) => ({ name, value: values[name] ?? '', source })),
    );
  }

  isSet(name: string): boolean {
    return this.find([name]).some(({ source }) => source !== Source.default);
  }

  /** Unlike `isSet`, false where only Conclave's default differs from Kafka's. */
  isGiven(name: string): boolean {
    const given: readonly Readonly<Record<string, unknown>>[] = [this.#own, this.#cluster, this.#given.config ?? {}];
    return given.some((values) => values[name] !== undefined);
  }

  text(name: string): string {
    return this.#layers.find(([, values]) => Object.hasOwn(values, name))?.[1][name]?.trim() ?? '';
  }

  number(name: string): number {
    return Number(this.text(name));
  }

  flag(name: string): boolean {
    return this.text(name).toLowerCase() === 'true';
  }
}

/** Converts broker settings to topic defaults. The metadata accepts any string, so invalid values are ignored. */
function forTopics(values: Values): GivenTopicDefaults {
  const defaults = Object.entries(values).flatMap(([name, text]) => {
    const setting = findSetting(name);
    const rule = setting?.changes && ruleOf(setting);
    const value = rule && canonicalText(rule, text);
    if (setting?.topic === undefined || value === undefined) return [];
    return [[setting.topic, setting.topic === 'retention.ms' && Number(value) < 0 ? '-1' : value] as const];
  });
  return Object.fromEntries(defaults);
}
