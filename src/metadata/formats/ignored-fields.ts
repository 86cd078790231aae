/** Finds the fields of Kubernetes resources that an import would ignore, although they are probably a mistake. */
import { editDistance, nearestName } from '../../base/input/known-names.ts';
import { TOPIC_SETTINGS } from '../settings/topic-settings.ts';

export interface IgnoredField {
  readonly message: string;
  /** The position in the file. */
  readonly offset: number;
  /** The topic would be wrong without this field, so the file is refused. */
  readonly describesTopic?: boolean;
}

/** Finds a field of one resource in the file. */
export type Locate = (path: readonly string[]) => {
  offset: number;
  hasAnchor: boolean;
  isAliased: boolean;
  isNumber: boolean;
};

export const SPEC_FIELDS = ['topicName', 'partitions', 'replicas', 'config'];
/** A name with at most this many wrong letters counts as misspelt. */
export const MAX_MISSPELT = 2;

const COMMON_FIELDS = ['apiVersion', 'kind', 'metadata'];
const TOPIC_FIELDS = [...COMMON_FIELDS, 'spec', 'status'];
const LIST_FIELDS = [...COMMON_FIELDS, 'items'];
const TEMPLATE_FIELDS = [...COMMON_FIELDS, 'objects', 'parameters', 'labels', 'message'];
/** Those of Kubernetes' `ObjectMeta`. */
const METADATA_FIELDS = [
  'name',
  'generateName',
  'namespace',
  'labels',
  'annotations',
  'selfLink',
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'ownerReferences',
  'finalizers',
  'clusterName',
  'managedFields',
];
/** The fields of a topic that its `status` never has. */
const NOT_OF_STATUS = ['spec', 'partitions', 'replicas', 'config'];
const MAX_SHOWN = 60;

/** `resource`: a KafkaTopic, with its aliases resolved and its mappings as `Map`. */
export function findIgnoredInTopic(locate: Locate, resource: unknown): IgnoredField[] {
  const spec = valueAt(resource, ['spec']) ?? new Map();
  const find = (path: readonly string[], isIgnored: (key: string, value: unknown) => boolean, known?: string[]) =>
    findIgnored({ locate, resource, path, known: known ?? [] }, isIgnored);
  // Kubernetes allows only strings as labels and annotations, so a number there must be quoted.
  const isNoLabel = (name: string) => (key: string, value: unknown) =>
    value instanceof Map || (SPEC_FIELDS.includes(key) && locate(['metadata', name, key]).isNumber);
  return [
    ...find([], (key) => !TOPIC_FIELDS.includes(key), TOPIC_FIELDS),
    ...find(['metadata'], (key) => !METADATA_FIELDS.includes(key), METADATA_FIELDS),
    ...['labels', 'annotations'].flatMap((name) => find(['metadata', name], isNoLabel(name))),
    ...find(['status'], (key) => NOT_OF_STATUS.includes(key)),
    ...(spec instanceof Map
      ? []
      : [{ message: 'spec must be a mapping of fields.', offset: locate(['spec']).offset, describesTopic: true }]),
  ];
}

export function findIgnoredInList(locate: Locate, resource: unknown, isTemplate: boolean): IgnoredField[] {
  const known = isTemplate ? TEMPLATE_FIELDS : LIST_FIELDS;
  return findIgnored({ locate, resource, path: [], known }, (key) => !known.includes(key));
}

interface Mapping {
  readonly locate: Locate;
  readonly resource: unknown;
  readonly path: readonly string[];
  readonly known: readonly string[];
}

function findIgnored(mapping: Mapping, isIgnored: (key: string, value: unknown) => boolean): IgnoredField[] {
  const { locate, resource, path, known } = mapping;
  const fields = valueAt(resource, path);
  if (!(fields instanceof Map)) return [];
  return [...(fields as Map<unknown, unknown>)].flatMap(([key, value]) => {
    if (typeof key !== 'string' || !isIgnored(key, value)) return [];
    const { offset, hasAnchor, isAliased } = locate([...path, key]);
    const isOfSpec = SPEC_FIELDS.includes(key) || key === 'spec';
    // Such a field exists for the aliases that refer to it.
    if (isAliased || (hasAnchor && !isOfSpec)) return [];
    const shown = key.slice(0, MAX_SHOWN);
    const isMisspeltSpec = value instanceof Map && editDistance(shown.toLowerCase(), 'spec') <= MAX_MISSPELT;
    const describesTopic =
      isOfSpec || TOPIC_SETTINGS.has(key) || (isMisspeltSpec && SPEC_FIELDS.some((name) => value.has(name)));
    const name = JSON.stringify([...path, shown].join('.'));
    return {
      message: `The field ${name} ${describesTopic ? 'would be ignored' : 'is ignored'}.${adviceOn(shown, known)}`,
      offset,
      describesTopic,
    };
  });
}

function adviceOn(key: string, known: readonly string[]): string {
  if (SPEC_FIELDS.includes(key)) return ' It belongs under spec.';
  if (TOPIC_FIELDS.includes(key)) return ' It belongs at the level of the kind KafkaTopic.';
  if (METADATA_FIELDS.includes(key)) return ' It belongs under metadata.';
  const nearest = nearestName(key, known);
  if (nearest !== '' && editDistance(key.toLowerCase(), nearest.toLowerCase()) <= MAX_MISSPELT)
    return ` Did you mean "${nearest}"?`;
  return /^[a-z]+(\.[a-z]+)+$/.test(key) ? ' Settings belong under spec.config.' : '';
}

function valueAt(resource: unknown, path: readonly string[]): unknown {
  return path.reduce((value, key) => (value instanceof Map ? (value.get(key) as unknown) : undefined), resource);
}
