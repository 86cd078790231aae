/** Splits a baseline into parts that can change separately, so that a change can be carried to another baseline. */
import type { BaselineContent } from '../../cluster/kafka/isolation/isolation-state.ts';
import type { MetadataBaseline } from '../../metadata/baseline.ts';
import type { ResourceSettings } from '../../metadata/model.ts';
import { fullSubject } from '../../kafka/registry/contexts.ts';
import type { Change } from '../../kafka/registry/records.ts';

type Topic = MetadataBaseline['topics'][number];

type Part =
  | { readonly type: 'topic'; readonly topic: string; readonly value: Omit<Topic, 'config'> }
  | { readonly type: 'config'; readonly topic: string; readonly setting: string; readonly value: unknown }
  | { readonly type: 'setting'; readonly value: ResourceSettings }
  | { readonly type: 'schema'; readonly value: Change };

/** A part has the same key in every baseline. */
export type Parts = ReadonlyMap<string, Part>;

const keyOf = (...names: unknown[]): string => JSON.stringify(names);

export function partsOf({ metadata, schemas }: BaselineContent): Parts {
  const parts = new Map<string, Part>();
  for (const { config, ...shape } of metadata.topics) {
    const topic = shape.name;
    parts.set(keyOf('topic', topic), { type: 'topic', topic, value: shape });
    for (const [setting, value] of Object.entries(config))
      parts.set(keyOf('config', topic, setting), { type: 'config', topic, setting, value });
  }
  // Users, ACLs and quotas are stored as settings too.
  for (const { kind, name, values } of metadata.settings)
    for (const [setting, value] of Object.entries(values))
      parts.set(keyOf(kind, name, setting), { type: 'setting', value: { kind, name, values: { [setting]: value } } });
  for (const value of schemas)
    parts.set(keyOf(value.keytype, value.subject, 'version' in value && value.version), { type: 'schema', value });
  return parts;
}

/** The settings of a topic that is not among the parts are left out. */
export function joinParts(parts: Parts): BaselineContent {
  const topics: Omit<Topic, 'config'>[] = [];
  const configs = new Map<string, object>();
  const settings = new Map<string, ResourceSettings>();
  const schemas: Change[] = [];
  for (const part of parts.values()) {
    if (part.type === 'topic') topics.push(part.value);
    else if (part.type === 'schema') schemas.push(part.value);
    else if (part.type === 'config')
      configs.set(part.topic, { ...configs.get(part.topic), [part.setting]: part.value });
    else {
      const key = keyOf(part.value.kind, part.value.name);
      settings.set(key, { ...part.value, values: Object.assign(settings.get(key)?.values ?? {}, part.value.values) });
    }
  }
  const configured = topics.map((topic) => ({ ...topic, config: configs.get(topic.name) ?? {} }));
  return { metadata: { topics: configured, settings: [...settings.values()] }, schemas };
}

/** The topic that a part belongs to, if any. */
export function topicOf(parts: Parts, key: string): string | undefined {
  const part = parts.get(key);
  return part !== undefined && 'topic' in part ? part.topic : undefined;
}

/** The keys of the parts that only one has, or that differ. */
export function differences(one: Parts, other: Parts): Set<string> {
  // Ignore the leader epoch, which every election changes.
  const describe = (part?: Part): string =>
    JSON.stringify(part?.type === 'topic' ? { ...part.value, firstLeaderEpoch: 0 } : part?.value);
  const keys = [...one.keys(), ...other.keys()];
  return new Set(keys.filter((key) => describe(one.get(key)) !== describe(other.get(key))));
}

/**
 * The keys of what has changed between two states. A topic counts as a whole if it is one of those `created` meanwhile,
 * or if it has changed and `baseline` lacks it.
 */
export function changesOf(baseline: Parts, before: Parts, after: Parts, created: readonly string[]): Set<string> {
  const changes = differences(before, after);
  const whole = new Set(created);
  for (const key of changes) {
    const topic = topicOf(after, key) ?? topicOf(before, key);
    if (topic !== undefined && !baseline.has(keyOf('topic', topic))) whole.add(topic);
  }
  for (const [key, part] of [...baseline, ...after]) if ('topic' in part && whole.has(part.topic)) changes.add(key);
  return changes;
}

/**
 * Returns `baseline` with these parts replaced by those of `source`. A schema brings along the schemas that it
 * references.
 */
export function takingOver(baseline: Parts, keys: Iterable<string>, source: Parts): Parts {
  const parts = new Map(baseline);
  for (const key of keys) {
    const part = source.get(key);
    if (part === undefined) parts.delete(key);
    else parts.set(key, part);
  }
  // The loop also visits the parts that it adds.
  for (const key of referencesIn(parts)) {
    const part = parts.get(key) ?? source.get(key) ?? baseline.get(key);
    if (part !== undefined) parts.set(key, part);
  }
  return parts;
}

function* referencesIn(parts: Parts): Generator<string> {
  for (const part of parts.values()) {
    if (part.type !== 'schema' || part.value.keytype !== 'SCHEMA') continue;
    for (const { subject, version } of part.value.value?.references ?? [])
      yield keyOf('SCHEMA', fullSubject(subject, part.value.subject), version);
  }
}
