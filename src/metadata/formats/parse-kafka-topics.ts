/**
 * Parses Strimzi `KafkaTopic` resources. `kafka-topics.ts` loads this file and the YAML parser only when needed, since
 * that takes a quarter of a cluster's start. It checks the structure and the settings. The store checks names and
 * counts.
 */
import { isCollection, isMap, isNode, isPair, isScalar, isSeq, LineCounter, parseAllDocuments } from 'yaml';
import type { Document, Node, YAMLMap } from 'yaml';
import { invalid, messageOf, type ClusterError } from '../../base/errors/errors.ts';
import { editDistance, unknownName } from '../../base/input/known-names.ts';
import { counted } from '../../base/text/words.ts';
import { topicConfigOf } from '../settings/kafka-settings.ts';
import type { TopicConfig } from '../model.ts';
import {
  findIgnoredInList,
  findIgnoredInTopic,
  MAX_MISSPELT,
  SPEC_FIELDS,
  type IgnoredField,
  type Locate,
} from './ignored-fields.ts';
import { expandAliases } from './yaml-aliases.ts';

/** One topic as described in the text. */
export interface RequestedTopic {
  name: string;
  /** Default: 1, as Kafka's `num.partitions`. */
  partitions: number;
  /** Undefined: the cluster decides. */
  replicationFactor: number | undefined;
  config: Partial<TopicConfig>;
  /** The first line of its resource, counted from 1. */
  line: number;
}

/** Receives what the result does not show. */
export interface ParseListener {
  /** For a part of the file that is ignored. */
  readonly onWarning?: (message: string, line: number) => void;
  /** For a topic without `spec.partitions`. */
  readonly onDefaultPartitions?: (topic: string) => void;
}

/** A KafkaTopic as plain values (mappings as `Map`), and its position in the file. */
interface Resource {
  offset: number;
  value: unknown;
  parameters: Parameters;
}

/** Null outside of a Template, where `${NAME}` is ordinary text. */
type Parameters = ReadonlyMap<string, string> | null;

const NOT_TEXT: ReadonlySet<string> = new Set(
  ['int', 'float', 'bool', 'timestamp'].map((name) => `tag:yaml.org,2002:${name}`),
);

const WITH_EXPONENT = /^[-+]?\d+(\.\d*)?[eE][-+]?\d+$/;
/** `value` is that of a Template's parameter, which may become a name. */
const NAME_FIELDS = ['name', 'topicName', 'value'];

const KIND = 'KafkaTopic';
const API_GROUP = 'kafka.strimzi.io';
const EXPECTED = 'Expected Strimzi KafkaTopic resources, the output of kcat -L -J, or a reassignment.';
/** A file that was generated can repeat one mistake thousands of times. */
const MAX_WARNINGS = 20;

/** Patterns for the human-readable output of other tools, each with an error that names the command to use instead. */
const PRINTED: readonly (readonly [RegExp, string])[] = [
  [/^Metadata for .+ \(from broker /m, 'This is the human-readable output of kcat -L. Use the output of: kcat -L -J'],
  [
    /^\s*Topic: ?\S+\s.*(?:PartitionCount|Partition): ?\d/m,
    'This is the output of kafka-topics --describe. Use the output of: kcat -L -J',
  ],
];

/** As `readKafkaTopics` documents it. */
export function parseKafkaTopics(text: string, listener: ParseListener = {}): RequestedTopic[] {
  const printed = PRINTED.find(([form]) => form.test(text));
  if (printed !== undefined) throw invalid(printed[1]);
  const lines = new LineCounter();
  const lineOf = (offset: number): number => lines.linePos(offset).line;
  // The parser throws if the nesting is deeper than its stack allows.
  const documents = located(undefined, () =>
    parseAllDocuments(text, {
      lineCounter: lines,
      prettyErrors: false,
      // Numbers and booleans keep the text of the file, since the topic 2024.10 is not 2024.1.
      customTags: (tags) => tags.filter((tag) => typeof tag === 'string' || !NOT_TEXT.has(tag.tag)),
      merge: true, // `<<`, which kubectl knows too
      logLevel: 'error',
    }),
  );
  const topics = new Map<string, RequestedTopic>();
  const ignored: IgnoredField[] = [];
  for (const document of documents) {
    const problem = document.errors[0];
    if (problem) throw invalidAt(`Invalid YAML: ${problem.message}`, lineOf(problem.pos[0]));
    for (const resource of located(undefined, () => resourcesIn(document, ignored), lineOf)) {
      const line = lineOf(resource.offset);
      const topic = located(line, () => topicOf(resource, line));
      const earlier = topics.get(topic.name);
      if (earlier) throw invalidAt(`Topic "${topic.name}" is already defined on line ${earlier.line}.`, line);
      topics.set(topic.name, topic);
      if (!hasPartitions(resource.value)) listener.onDefaultPartitions?.(topic.name);
    }
  }
  if (topics.size === 0) throw invalid(whyNoTopics(documents));
  for (const { message, offset } of firstOf(ignored)) listener.onWarning?.(message, lineOf(offset));
  return [...topics.values()];
}

/** In file order. The last one stands for all that are left out. */
function firstOf(ignored: readonly IgnoredField[]): IgnoredField[] {
  const sorted = ignored.toSorted((one, other) => one.offset - other.offset);
  const next = sorted[MAX_WARNINGS];
  if (next === undefined) return sorted;
  const message = `From here on, ${counted(sorted.length - MAX_WARNINGS, 'further part')} of the file will be ignored.`;
  return [...sorted.slice(0, MAX_WARNINGS), { message, offset: next.offset }];
}

function whyNoTopics(documents: readonly Document[]): string {
  const nodes = documents
    .map(({ contents }) => contents)
    .filter((node) => node !== null && !(isScalar(node) && node.value === null));
  if (nodes.length === 0) return 'The file is empty.';
  const kinds = new Set(nodes.map((node) => (isMap(node) ? node.get('kind') : undefined)).filter(isSingleValue));
  if (kinds.size > 0)
    return `The file contains no KafkaTopic, only ${[...kinds]
      .slice(0, 5)
      .map((kind) => String(kind).slice(0, 40))
      .join(', ')}.`;
  return `Unknown file format. ${EXPECTED}`;
}

/** Turns any error into an `InvalidArgument` for that line. */
function located<T>(line: number | undefined, parse: () => T, lineOf?: (offset: number) => number): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ResourceError) throw invalidAt(error.message, lineOf?.(error.offset));
    throw invalidAt(messageOf(error), line);
  }
}

function invalidAt(message: string, line?: number): ClusterError {
  return invalid(message, line === undefined ? {} : { line });
}

/** An error in the resource that begins at this offset. */
class ResourceError extends Error {
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

/** Throws if the kind is misspelt, or missing in a resource with a spec. */
function checkKind(node: YAMLMap, resource: unknown, list: unknown): void {
  const offset = offsetOf(node);
  const kind = fieldOf(resource, 'kind');
  if (typeof kind === 'string' && editDistance(kind.toLowerCase(), KIND.toLowerCase()) <= MAX_MISSPELT) {
    throw new ResourceError(`Unknown kind "${kind}". Did you mean "${KIND}"?`, offset);
  }
  if (kind !== undefined || !node.has('spec')) return;
  const tool = toolOf(resource, list);
  throw new ResourceError(
    tool === null ? 'A resource has no kind.' : `This is a file of ${tool}, whose format is not supported. ${EXPECTED}`,
    offset,
  );
}

/** Recognizes the other tools whose topics have no kind. `list`: the resource around this one. */
function toolOf(resource: unknown, list: unknown): string | null {
  if (fieldOf(resource, 'meta') instanceof Map) return 'topicctl';
  const version = fieldOf(resource, 'apiVersion') ?? fieldOf(list, 'apiVersion');
  return typeof version === 'string' && version.includes('jikkou') ? 'Jikkou' : null;
}

function hasPartitions(resource: unknown): boolean {
  return (fieldOf(fieldOf(resource, 'spec'), 'partitions') ?? null) !== null;
}

/** For a part that is neither a KafkaTopic nor a list. A resource of another kind, or an empty part, is no mistake. */
function describeSkipped(part: unknown, offset: number): IgnoredField[] {
  if (part === null) return [];
  if (part instanceof Map && part.size > 0 && part.keys().every((key) => SPEC_FIELDS.includes(String(key))))
    return [
      { message: 'These fields are outside any resource. They belong under spec.', offset, describesTopic: true },
    ];
  const kind = fieldOf(part, 'kind');
  if (typeof kind !== 'string')
    return [{ message: 'This part is ignored, since it is not a resource with a kind.', offset }];
  const message = `A resource of the kind ${JSON.stringify(kind.slice(0, 40))} is ignored. Did you mean "${KIND}"?`;
  return hasPartitions(part) ? [{ message, offset }] : [];
}

/** Every KafkaTopic of a document, in file order. Adds to `ignored`. */
function resourcesIn(document: Document, ignored: IgnoredField[]): Resource[] {
  spellOutIntegers(document.contents);
  const aliased = expandAliases(document, (message, offset) => new ResourceError(message, offset));
  const note = (fields: readonly IgnoredField[]): void => {
    for (const field of fields) {
      if (field.describesTopic === true) throw new ResourceError(field.message, field.offset);
      ignored.push(field);
    }
  };
  const collect = (node: unknown, outer: Parameters, list?: unknown): Resource[] => {
    if (!isNode(node)) return [];
    // Keys must not be converted to text, because the time for that doubles with each level of nested keys.
    const value: unknown = node.toJS(document, { mapAsMap: true });
    const offset = offsetOf(node);
    if (isMap(node)) {
      const kind = fieldOf(value, 'kind');
      if (kind === KIND) {
        note(findIgnoredInTopic((path) => locate(node, path, aliased), value));
        return [{ offset, value, parameters: outer }];
      }
      checkKind(node, value, list);
      if (typeof kind === 'string' && /^Template$|List$/.test(kind)) return collectItems(node, value, outer);
    }
    note(describeSkipped(value, offset));
    return [];
  };
  const collectItems = (node: YAMLMap, list: unknown, outer: Parameters): Resource[] => {
    const isTemplate = fieldOf(list, 'kind') === 'Template';
    note(findIgnoredInList((path) => locate(node, path, aliased), list, isTemplate));
    const name = isTemplate ? 'objects' : 'items';
    const items = node.get(name);
    const parameters = isTemplate ? parametersOf(fieldOf(list, 'parameters')) : outer;
    if (isSeq(items)) return items.items.flatMap((item) => collect(item, parameters, list));
    if (isNode(items)) note([{ message: `${name} is ignored, since it is not a list.`, offset: offsetOf(items) }]);
    return [];
  };
  // `jq .items` prints a list without a resource around it.
  const { contents } = document;
  return (isSeq(contents) ? contents.items : [contents]).flatMap((node) => collect(node, null));
}

/**
 * Helm prints a large number with an exponent, such as 6.048e+08. A name that looks like that stays as it is. The
 * parser's `visit()` would take memory by the square of the depth.
 */
function spellOutIntegers(node: unknown): void {
  if (isCollection(node)) for (const item of node.items) spellOutIntegers(item);
  if (!isPair(node)) return;
  const { key, value } = node;
  spellOutIntegers(key);
  spellOutIntegers(value);
  const isPlain = isScalar(value) && value.type === 'PLAIN' && value.tag === undefined;
  if (!isPlain || !WITH_EXPONENT.test(String(value.value))) return;
  const isName = isScalar(key) && NAME_FIELDS.includes(String(key.value));
  const number = Number(value.value);
  // The largest long, which Kafka has as a default, is rounded up in a double.
  if (!isName && Number.isInteger(number)) value.value = String(BigInt(number) - BigInt(number === 2 ** 63));
}

/** The parameters of a Template that have a default value. */
function parametersOf(given: unknown): Map<string, string> {
  const parameters = new Map<string, string>();
  for (const parameter of Array.isArray(given) ? given : []) {
    const name = fieldOf(parameter, 'name');
    const value = fieldOf(parameter, 'value');
    if (typeof name === 'string' && isSingleValue(value)) parameters.set(name, String(value));
  }
  return parameters;
}

function topicOf({ value: resource, parameters }: Resource, line: number): RequestedTopic {
  const text = (group: string, key: string): string | undefined => {
    const value = fieldOf(fieldOf(resource, group), key) ?? undefined;
    if (value === undefined) return undefined;
    if (!isSingleValue(value)) throw new Error(`${group}.${key} must be a single value.`);
    return substitute(String(value), parameters);
  };
  const name = text('spec', 'topicName') ?? text('metadata', 'name');
  if (name === undefined || name === '') throw new Error('A KafkaTopic has neither metadata.name nor spec.topicName.');
  const subject = `Topic "${name}"`;
  const version = fieldOf(resource, 'apiVersion');
  if (typeof version === 'string' && version.split('/')[0] !== API_GROUP) {
    throw new Error(`${subject} is a ${KIND} of ${version}, but only ${API_GROUP} is supported.`);
  }
  const spec = fieldOf(resource, 'spec');
  const unknown =
    spec instanceof Map ? [...spec.keys()].map(String).find((key) => !SPEC_FIELDS.includes(key)) : undefined;
  if (unknown !== undefined) throw new Error(`${subject}: ${unknownName(unknown, SPEC_FIELDS, 'spec field')}`);
  const config = fieldOf(spec, 'config') ?? new Map<unknown, unknown>();
  if (!(config instanceof Map)) throw new Error(`${subject}: spec.config must be a mapping.`);
  const settings = [...config].map(([key, value]: [unknown, unknown]): [string, string] => {
    const setting = String(key);
    return [setting, substitute(settingText(value, `${subject}: ${setting}`), parameters)];
  });
  return {
    name,
    partitions: count(text('spec', 'partitions'), `${subject}: spec.partitions`) ?? 1,
    replicationFactor: count(text('spec', 'replicas'), `${subject}: spec.replicas`),
    config: configOf(settings, subject),
    line,
  };
}

function configOf(settings: Iterable<readonly [string, string]>, subject: string): Partial<TopicConfig> {
  try {
    return topicConfigOf(settings);
  } catch (error) {
    throw new Error(`${subject}: ${messageOf(error)}`, { cause: error });
  }
}

/** A field that comes from a merge has the position of the nearest field around it. */
function locate(resource: YAMLMap, path: readonly string[], aliased: ReadonlySet<unknown>): ReturnType<Locate> {
  let offset = offsetOf(resource);
  let node: unknown = resource;
  for (const name of path) {
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.value === name) : undefined;
    if (isNode(pair?.key)) offset = offsetOf(pair.key);
    node = pair?.value;
  }
  const isNumber = isScalar(node) && node.type === 'PLAIN' && /^\d+$/.test(String(node.value));
  return { offset, hasAnchor: isNode(node) && node.anchor !== undefined, isAliased: aliased.has(node), isNumber };
}

function offsetOf({ range }: Node): number {
  return range?.[0] ?? 0;
}

function fieldOf(value: unknown, key: string): unknown {
  return value instanceof Map ? (value.get(key) as unknown) : undefined;
}

function count(text: string | undefined, subject: string): number | undefined {
  if (text === undefined) return undefined;
  if (!/^\d{1,9}$/.test(text) || Number(text) === 0) {
    throw new Error(`${subject} must be an integer of at least 1, but got ${JSON.stringify(text)}.`);
  }
  return Number(text);
}

/** The text of a setting. Lists are joined with commas, as in Kafka. */
function settingText(value: unknown, subject: string): string {
  if (isSingleValue(value)) return String(value);
  if (Array.isArray(value) && value.every(isSingleValue)) return value.map(String).join(',');
  throw new Error(`${subject} must be a string, a number, a boolean or a list of them.`);
}

function isSingleValue(value: unknown): value is string | number | bigint | boolean {
  return ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
}

/** `${NAME}` and `${{NAME}}`, as in OpenShift. */
function substitute(text: string, parameters: Parameters): string {
  if (parameters === null) return text;
  return text.replace(/\$\{\{(\w+)\}\}|\$\{(\w+)\}/g, (_, bare: string | undefined, quoted: string | undefined) => {
    const parameter = bare ?? quoted ?? '';
    const value = parameters.get(parameter);
    if (value === undefined) throw new Error(`Parameter ${parameter} in "${text}" has no value.`);
    return value;
  });
}
