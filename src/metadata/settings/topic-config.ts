/**
 * The settings of one topic: reads our own form (typed fields, and all others as strings in `extra`), applies changes
 * by Kafka's names, and compares settings. `topic-settings.ts` defines the allowed values. Each entry of `extra` has a
 * setting's name and a canonical string. Names of typed fields are refused there, in our spelling and in Kafka's.
 *
 * Functions that return nothing mutate the config, which is a new one or an immer draft. Brokers call the others, and
 * must not load immer.
 */
import { has, NEWEST_RULES, RULES } from '../../base/versions/rules.ts';
import type { InputReader } from '../input-reader.ts';
import type { ConfigChange, TopicConfig, TypedField } from '../model.ts';
import { defaultTopicConfig } from '../model.ts';
import { allowedValues, canonicalText, elementsOf, isList, type ValueRule } from './setting-values.ts';
import {
  findSetting,
  STORED_COMPRESSION_TYPES,
  TOPIC_SETTINGS,
  TYPED_FIELDS,
  unknownSetting,
} from './topic-settings.ts';

const CHANGE_KINDS: readonly ConfigChange['op'][] = ['set', 'delete', 'append', 'subtract'];

const RULES_WITH_EXACT_VALUES = 11;

const TYPED_NAMES: ReadonlySet<string> = new Set([...TYPED_FIELDS.keys(), ...TYPED_FIELDS.values()]);
const FIELDS: readonly TypedField[] = [...TYPED_FIELDS.values()];
const LISTS = [...TOPIC_SETTINGS].filter(([, { rule }]) => isList(rule));
const EXACT_NAMES = [...FIELDS, ...LISTS.map(([name]) => name)];

/** For a topic without any settings, by this version of the metadata's rules. */
export function initialConfig(rules: number): TopicConfig {
  const config = defaultTopicConfig();
  if (!has(rules, 'kafkaTopicSettings')) config.compressionType = 'none';
  return config;
}

/** Sets the values from `input`, and merges `extra` name by name. The config is invalid if the input has a problem. */
export function mergeConfig(config: TopicConfig, input: InputReader, rules: number): void {
  putFields(config, input, rules);
  if (input.has('extra')) putExtra(config, input.nested('extra'), rules);
  if (rules >= RULES_WITH_EXACT_VALUES) putExactValues(config, input);
  if (!has(rules, 'kafkaTopicSettings')) return;
  const listed = readSetToDefault(input);
  const isWhole = isWholeConfig((field) => input.has(field));
  const isGiven = (field: TypedField): boolean => input.has(field) && input.value(field) !== 'none';
  const wasSet = (field: TypedField): boolean => !input.has(field) && config.setToDefault?.includes(field) === true;
  markSetFields(config, (field) => listed.includes(field) || (!isWhole && (isGiven(field) || wasSet(field))));
}

/**
 * Whether the input is a complete config as a query returns it. Such a config lists in `setToDefault` which fields were
 * set.
 */
export function isWholeConfig(isGiven: (field: keyof TopicConfig) => boolean): boolean {
  return isGiven('extra') && FIELDS.every(isGiven);
}

const extrasFromSnapshots = new WeakSet<TopicConfig['extra']>();

/** Whether `extra` is as a snapshot has sorted it, and so no longer in the order in which it was set. */
export function isFromSnapshot({ extra }: Readonly<TopicConfig>): boolean {
  return extrasFromSnapshots.has(extra);
}

/** As stored in a snapshot, whatever rules were in force when it was written. */
export function readStoredConfig(input: InputReader): TopicConfig {
  const config = defaultTopicConfig();
  putFields(config, input, RULES.kafkaTopicSettings);
  if (input.has('extra')) putExtra(config, input.nested('extra'), NEWEST_RULES);
  putExactValues(config, input);
  if (input.has('setToDefault')) config.setToDefault = readSetToDefault(input);
  if (Object.keys(config.extra).length > 1) extrasFromSnapshots.add(config.extra);
  return config;
}

function putFields(config: TopicConfig, input: InputReader, rules: number): void {
  for (const [name, field] of TYPED_FIELDS) {
    if (!input.has(field)) continue;
    if (field === 'compressionType') {
      config.compressionType = input.choice(field, STORED_COMPRESSION_TYPES) ?? config.compressionType;
    } else {
      const rule = findSetting(name, rules)?.rule;
      if (rule?.type === 'int' || rule?.type === 'long') {
        config[field] = input.integer(field, exactNumber(rule.from), exactNumber(rule.to));
      }
    }
  }
}

/**
 * An exact value is accepted only for a field that is given too and holds the safe integer limit, or for a list with
 * the same elements.
 */
function putExactValues(config: TopicConfig, input: InputReader): void {
  const texts = input.has('exactValues') ? input.nested('exactValues') : null;
  for (const [name, field] of TYPED_FIELDS) {
    if (!input.has(field)) continue;
    const rule = TOPIC_SETTINGS.get(name)?.rule;
    const text = texts?.value(field);
    const canonical = rule !== undefined && typeof text === 'string' ? canonicalText(rule, text) : undefined;
    keepExact(config, field, canonical);
  }
  if (texts !== null) putWrittenLists(config, texts);
}

function putWrittenLists(config: TopicConfig, texts: InputReader): void {
  for (const [name, { rule }] of LISTS) {
    const text = texts.value(name);
    if (typeof text !== 'string' || config.extra[name] === undefined) continue;
    if (canonicalText(rule, text, keepsRepeats(rule, NEWEST_RULES)) === config.extra[name])
      keepExact(config, name, text);
  }
}

/**
 * Keeps `text` as the exact value if the field holds only an approximation of it, or the list only its canonical form.
 */
function keepExact(config: TopicConfig, name: string, text?: string): void {
  const field = FIELDS.find((each) => each === name);
  const held = field === undefined ? config.extra[name] : config[field];
  const isNeeded = text !== undefined && text !== String(held) && (field === undefined || exactNumber(text) === held);
  if (!isNeeded && config.exactValues === undefined) return;
  const texts = { ...config.exactValues, [name]: isNeeded ? text : undefined };
  const kept = EXACT_NAMES.flatMap((each) => (texts[each] === undefined ? [] : [[each, texts[each]] as const]));
  delete config.exactValues;
  if (kept.length > 0) config.exactValues = Object.fromEntries(kept);
}

function putExtra(config: TopicConfig, extra: InputReader, rules: number): void {
  for (const name of extra.names()) {
    if (TYPED_NAMES.has(name)) extra.reportProblem(`${name} must be set in the config itself, not in extra.`);
    putGiven(config, name, extra, rules);
    if (extra.problem !== undefined) break;
  }
}

function readSetToDefault(input: InputReader): TypedField[] {
  if (!input.has('setToDefault')) return [];
  const names = input.list('setToDefault', FIELDS.length);
  if (!names.every((name) => FIELDS.some((field) => field === name))) {
    input.reportProblem(`setToDefault must be an array of ${FIELDS.join(', ')}.`);
  }
  return FIELDS.filter((field) => names.includes(field));
}

/** Records which typed fields were explicitly set. A field that differs from its default certainly was. */
function markSetFields(config: TopicConfig, isSet: (field: TypedField) => boolean): void {
  const defaults = defaultTopicConfig();
  if (config.compressionType === 'none') config.compressionType = defaults.compressionType;
  const setToDefault = FIELDS.filter((field) => isSet(field) && config[field] === defaults[field]);
  // The field always comes last, since rules before version 16 compare a baseline's configs as JSON.
  delete config.setToDefault;
  if (setToDefault.length > 0) config.setToDefault = setToDefault;
}

/** Returns `base` with the values in `input`, by Kafka's names. Invalid if the input has a problem. */
export function setByName(base: Readonly<TopicConfig>, input: InputReader): TopicConfig {
  const config = copyOf(base);
  for (const name of input.names()) {
    putGiven(config, name, input, NEWEST_RULES);
    if (input.problem !== undefined) break;
  }
  const fields = new Set(input.names().map((name) => TYPED_FIELDS.get(name)));
  markSetFields(config, (field) => fields.has(field));
  return config;
}

/** Returns `base` after the incremental `changes` in `input` (KIP-339). Invalid if the input has a problem. */
export function alterConfig(base: Readonly<TopicConfig>, input: InputReader, rules: number): TopicConfig {
  const config = copyOf(base);
  applyConfigChanges(config, input, rules);
  return config;
}

/** Like `alterConfig`, but in place. */
export function applyConfigChanges(config: TopicConfig, input: InputReader, rules: number): void {
  const changed = new Map<string, boolean>();
  const maxChanges = TOPIC_SETTINGS.size - (has(rules, 'internalSegmentBytes') ? 0 : 1);
  for (const change of input.readers('changes', maxChanges)) {
    const key = change.text('key', 'a string', () => true);
    if (changed.has(key)) change.reportProblem(`${key} is changed more than once.`);
    changed.set(key, change.value('op') !== 'delete');
    alterSetting(config, key, change, rules);
    if (input.problem !== undefined) break;
  }
  if (!has(rules, 'kafkaTopicSettings')) return;
  const isSet = new Map([...TYPED_FIELDS].map(([name, field]) => [field, changed.get(name)]));
  markSetFields(config, (field) => isSet.get(field) ?? config.setToDefault?.includes(field) === true);
}

/** The effective value: the one that was set, or the default. `name`: the name of a setting. */
export function settingText(config: Readonly<TopicConfig>, name: string): string {
  const field = TYPED_FIELDS.get(name);
  if (field === 'compressionType' && config.compressionType === 'none') return defaultTopicConfig().compressionType;
  if (field !== undefined) return config.exactValues?.[field] ?? String(config[field]);
  return config.extra[name] ?? TOPIC_SETTINGS.get(name)?.default ?? '';
}

export function equalConfigs(a: Readonly<TopicConfig>, b: Readonly<TopicConfig>): boolean {
  if (FIELDS.some((field) => a[field] !== b[field])) return false;
  const extraNames = Object.keys(a.extra);
  return (
    EXACT_NAMES.every((name) => a.exactValues?.[name] === b.exactValues?.[name]) &&
    String(a.setToDefault) === String(b.setToDefault) &&
    extraNames.length === Object.keys(b.extra).length &&
    extraNames.every((name) => Object.hasOwn(b.extra, name) && a.extra[name] === b.extra[name])
  );
}

function copyOf(config: Readonly<TopicConfig>): TopicConfig {
  return { ...config, extra: { ...config.extra } };
}

function putGiven(config: TopicConfig, name: string, input: InputReader, rules: number): void {
  const setting = findSetting(name, rules);
  if (setting === undefined) {
    input.reportProblem(unknownSetting(name));
    return;
  }
  const { rule } = setting;
  const wanted = typeof input.value(name) === 'string' ? allowedValues(rule) : 'a string';
  const text = input.text(name, wanted, (given) => canonicalText(rule, given) !== undefined);
  put(config, name, canonicalText(rule, text, keepsRepeats(rule, rules)) ?? setting.default, rules);
}

function alterSetting(config: TopicConfig, key: string, change: InputReader, rules: number): void {
  const setting = findSetting(key, rules);
  if (setting === undefined) {
    change.reportProblem(unknownSetting(key));
    return;
  }
  const op = change.choice('op', CHANGE_KINDS);
  if (op === 'delete') {
    reset(config, key, rules);
    return;
  }
  if (op !== 'set' && !isList(setting.rule))
    change.reportProblem(`${key} is not a list, so it can only be set or deleted.`);
  const value = change.text('value', `a string, since ${key} is to change`, () => true);
  const mayRepeat = keepsRepeats(setting.rule, rules);
  const asWritten = rules >= RULES_WITH_EXACT_VALUES && isList(setting.rule) && change.value('asWritten') === true;
  const [current, elements] = asWritten
    ? writtenElements(config, key, value)
    : [elementsOf(settingText(config, key), mayRepeat), elementsOf(value, mayRepeat)];
  const text = op === 'set' ? value : withElements(current, op === 'append', elements);
  const canonical = canonicalText(setting.rule, text, mayRepeat);
  if (canonical === undefined) change.report(key, allowedValues(setting.rule), text);
  else put(config, key, canonical, rules);
  if (asWritten) keepExact(config, key, text);
}

/**
 * The elements of the current list and of `value`, as Kafka splits them: with their spaces, and without trailing empty
 * elements.
 */
function writtenElements(config: Readonly<TopicConfig>, key: string, value: string): [string[], string[]] {
  const current = (config.exactValues?.[key] ?? settingText(config, key))
    .split(',')
    .filter((element) => element !== '');
  const elements = value.split(',');
  // Brokers refuse an empty policy. Here that would depend on the topic, and changes are also checked without it.
  return [
    current,
    value === '' && key !== 'cleanup.policy'
      ? elements
      : elements.slice(0, elements.findLastIndex((each) => each !== '') + 1),
  ];
}

/** Whether a list keeps repeated elements. Kafka removes them from its other lists. */
function keepsRepeats({ type }: ValueRule, rules: number): boolean {
  return type === 'replicas' && has(rules, 'kafkaSettingValues');
}

/** As in Kafka, only a missing element is appended, and only its first occurrence is subtracted. */
function withElements(current: readonly string[], isAppended: boolean, elements: readonly string[]): string {
  const next = [...current];
  const known = new Set(current);
  if (isAppended) return [...next, ...new Set(elements.filter((element) => !known.has(element)))].join(',');
  for (const element of elements) if (next.includes(element)) next.splice(next.indexOf(element), 1);
  return next.join(',');
}

function put(config: TopicConfig, name: string, canonical: string, rules: number): void {
  const field = TYPED_FIELDS.get(name);
  if (field === undefined) config.extra[name] = canonical;
  else if (field === 'compressionType') config.compressionType = canonical as TopicConfig['compressionType'];
  else config[field] = exactNumber(canonical);
  if (rules >= RULES_WITH_EXACT_VALUES) keepExact(config, field ?? name, canonical);
}

/** Clamps Kafka's "unlimited" values to the largest exact double, which is 285,000 years or eight petabytes. */
function exactNumber(value: string | bigint): number {
  return Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number(value), Number.MAX_SAFE_INTEGER));
}

function reset(config: TopicConfig, name: string, rules: number): void {
  const field = TYPED_FIELDS.get(name);
  if (field === undefined) Reflect.deleteProperty(config.extra, name);
  else Object.assign(config, { [field]: initialConfig(rules)[field] });
  keepExact(config, field ?? name);
}
