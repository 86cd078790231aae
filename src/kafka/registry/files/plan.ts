/**
 * Decides which files of a folder are schemas, what their subjects and references are, and in which order they are
 * registered.
 */
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { SchemaType } from '../formats/format.ts';
import { mayBeJsonSchema, outlineOf, recognize, type Outline } from './outline.ts';

export interface TextFile {
  /** The path relative to the folder, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

export interface PlannedFile extends TextFile {
  readonly schemaType: SchemaType;
  readonly subject: string;
  /** The paths of the files that it needs, by the names of its references. */
  readonly references: ReadonlyMap<string, string>;
  /** Dependencies that no file provides. The registry may have them built in, as with `google/protobuf/any.proto`. */
  readonly missing: readonly string[];
  /** It may be data, so the folder loads without it if the registry refuses it. */
  readonly isGuess: boolean;
}

interface Source extends TextFile, Outline {
  readonly schemaType: SchemaType;
  /** Whether it is a schema. With `no`, it counts only if a schema refers to it. */
  readonly isSchema: 'yes' | 'perhaps' | 'no';
}

type Links = ReadonlyMap<Source, ReadonlyMap<string, Source>>;

/**
 * Each file follows those that it needs, and the earlier versions of its subject. `folder`: its absolute path, with
 * slashes, since an import may begin above it. Throws `InvalidArgument`.
 */
export function planFiles(files: readonly TextFile[], folder: string): PlannedFile[] {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const stem = ({ path }: TextFile): string => path.replace(/\.\w+$/, '');
  const sources = files.toSorted((one, other) => compare(stem(one), stem(other))).map(sourceOf);
  const links = new Map<Source, ReadonlyMap<string, Source>>();
  const add = (source: Source, chain: readonly Source[]): void => {
    if (links.has(source)) return;
    if (chain.includes(source)) {
      const circle = [...chain.slice(chain.indexOf(source)), source].map(({ path }) => path).join(' → ');
      throw invalid(`a registry cannot hold files that refer to each other: ${circle}; define their types in one file`);
    }
    const targets = targetsOf(source, sources, folder);
    for (const target of targets.values()) add(target, [...chain, source]);
    links.set(source, targets);
  };
  for (const source of sources.filter(({ isSchema }) => isSchema === 'yes')) add(source, []);
  const sure = new Set(links.keys());
  // A guess comes last and adds no version, so it changes nothing about the others.
  const taken = new Set([...sure].map((source) => subjectOf(source, undefined)));
  for (const source of sources.filter(({ isSchema }) => isSchema === 'perhaps'))
    if (!taken.has(subjectOf(source, undefined))) unlessRefused(() => add(source, []));
  const importPaths = new Map([...links.values()].flatMap((targets) => [...targets].map(([name, to]) => [to, name])));
  const subjects = new Map([...links.keys()].map((source) => [source, subjectOf(source, importPaths.get(source))]));
  return inOrder(sources, links, subjects).flatMap((source) => {
    if (sure.has(source)) checkNames(source, links);
    else if (!unlessRefused(() => checkNames(source, links))) return [];
    const targets = [...(links.get(source) ?? [])];
    const isFound = ([name, wanted]: readonly [string, string]): boolean =>
      targets.some(([each, target]) => each === name || target.defines.has(wanted));
    return {
      path: source.path,
      text: source.text,
      schemaType: source.schemaType,
      subject: subjects.get(source) ?? '',
      isGuess: !sure.has(source),
      references: new Map(targets.map(([name, { path }]) => [name, path])),
      missing: [...source.needs].filter((need) => !isFound(need)).map(([name]) => name),
    };
  });
}

/** Returns false if the step has thrown `InvalidArgument`. */
function unlessRefused(step: () => void): boolean {
  try {
    step();
    return true;
  } catch (error) {
    if (error instanceof ClusterError) return false;
    throw error;
  }
}

function sourceOf(file: TextFile): Source {
  const named = /\.(avsc|avro)$/i.test(file.path) ? 'AVRO' : /\.proto$/i.test(file.path) ? 'PROTOBUF' : undefined;
  const found = named ?? recognize(file.text);
  const schemaType = named ?? (found === 'AVRO' ? found : 'JSON');
  const isSchema = check(file, found === schemaType);
  const text = schemaType === 'JSON' ? withoutOwnName(file) : file.text;
  return { path: file.path, text, ...outlineOf(schemaType, text), schemaType, isSchema };
}

function check({ path, text }: TextFile, isRecognized: boolean): Source['isSchema'] {
  if (/\.avro$/i.test(path)) return /^\s*[[{"/]/.test(text) ? 'perhaps' : 'no';
  if (isRecognized || /[.-]schema\.json$|\.jsonschema$/i.test(path)) return 'yes';
  return mayBeJsonSchema(text) ? 'perhaps' : 'no';
}

/** Shortens a `$ref` into the same file to its fragment, since a registry does not know file names. */
function withoutOwnName(file: TextFile): string {
  return file.text.replace(/("\$ref"\s*:\s*")([^"#]+)#?/g, (whole, start: string, name: string) =>
    pathFrom(file, name) === file.path ? `${start}#` : whole,
  );
}

function pathFrom({ path }: TextFile, reference: string): string {
  return posix.join(posix.dirname(path), unescape(reference.replace(/^file:(\/\/)?/, '')));
}

/** Derives a file's subject as Confluent's serializers do: from a topic, a record name or an import path. */
function subjectOf({ path, schemaType, name }: Source, importPath: string | undefined): string {
  const ofTopic = /([^/]+-(?:value|key))(?:\.schema|\.SCHEMA|\.Schema)?\.\w+$/.exec(path)?.[1];
  return ofTopic ?? { AVRO: name, PROTOBUF: importPath, JSON: path }[schemaType] ?? path;
}

function targetsOf(source: Source, sources: readonly Source[], folder: string): Map<string, Source> {
  const others = sources.filter((each) => each !== source && each.schemaType === source.schemaType);
  const targets = new Map<string, Source>();
  for (const [name, wanted] of source.needs) {
    // An Avro file brings all its types, which must not be defined twice.
    if (source.schemaType === 'AVRO' && targets.values().some(({ defines }) => defines.has(wanted))) continue;
    const beside = pathFrom(source, name);
    const ending = posix.join('/', name);
    const tests: ((each: Source) => boolean)[] = [
      (each) => each.name === wanted,
      (each) => each.defines.has(wanted),
      (each) => source.schemaType === 'JSON' && each.path === beside,
      (each) => each.path === name,
      (each) => `${folder}/${each.path}`.endsWith(ending),
    ];
    const found = others.filter(tests.find((each) => others.some(each)) ?? (() => false));
    const sure = found.filter(({ schemaType, isSchema }) => schemaType !== 'AVRO' || isSchema === 'yes');
    const target = nearest(source, sure.length > 0 ? sure : found);
    if (target !== undefined) targets.set(name, target);
  }
  return targets;
}

/**
 * The candidate that shares the most folders with the source. A tie goes to the last one, which is the latest version.
 */
function nearest({ path }: Source, candidates: readonly Source[]): Source | undefined {
  const shared = (other: Source): number => other.path.split('/').findIndex((part, at) => part !== path.split('/')[at]);
  return candidates.toSorted((one, other) => shared(one) - shared(other)).at(-1);
}

function inOrder(sources: readonly Source[], links: Links, subjects: ReadonlyMap<Source, string>): Source[] {
  const begun = new Set<Source>();
  const ordered = new Set<Source>();
  const bySubject = new Map<string | undefined, Source[]>();
  for (const source of sources.filter((each) => links.has(each)))
    bySubject.getOrInsert(subjects.get(source), []).push(source);
  const add = (source: Source): void => {
    if (ordered.has(source)) return;
    begun.add(source);
    const versions = bySubject.get(subjects.get(source)) ?? [];
    for (const each of versions.slice(0, versions.indexOf(source))) if (!begun.has(each)) add(each);
    for (const target of links.get(source)?.values() ?? []) add(target);
    ordered.add(source);
  };
  for (const source of links.keys()) add(source);
  return [...ordered];
}

/**
 * Refuses two schemas with one reference name among all that a schema reaches. The registry keeps one per name, so it
 * would silently take the wrong one.
 */
function checkNames(root: Source, links: Links): void {
  const reached = new Map<string, Source>();
  const visit = (source: Source): void => {
    for (const [name, target] of links.get(source) ?? []) {
      const known = reached.get(name);
      reached.set(name, target);
      if (known === undefined) visit(target);
      else if (known.text !== target.text)
        throw invalid(
          `${root.path} refers to both ${known.path} and ${target.path} as "${name}", directly or indirectly; rename one of them`,
        );
    }
  };
  visit(root);
}
