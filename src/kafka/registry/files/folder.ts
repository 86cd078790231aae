/** Reads the schema files of a project's folder, and registers them. */
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { causeOf, codeOf } from '../../../base/errors/system-errors.ts';
import { decodeText, withLineFeeds } from '../../../base/input/text-input.ts';
import type { SendToRegistry } from '../host-messages.ts';
import { planFiles, type PlannedFile, type TextFile } from './plan.ts';
import { IncompatibleSchema, register, type Registered } from './requests.ts';
import type { Unresolved } from '../formats/format.ts';

const MAX_ENTRIES = 50_000;
const MAX_FILES = 2_000;
/** A larger .json or .avro file counts as data. */
const MAX_FILE_MIB = 4;
const NAMED_PROBLEMS = 5;
const NAMED_FILES = 100;
/** The file names that count against `MAX_FILES`. Most .avro files are data. */
const CANDIDATE = /\.(avsc|proto|json|jsonschema)$/i;
const READABLE = /\.(avsc|avro|proto|json|jsonschema)$/i;
/** Schemas in forms that no registry takes, and files with the name of a subject. */
const UNREADABLE = /\.(avdl|avpr)$|[.-]schema\.ya?ml$|-(key|value)(\.[^/]*)?$/i;
/** Import paths that the registry mostly has built in. */
const BUILT_IN = /^(google\/(protobuf|type)|confluent)\//;
/** Paths that are not searched. They include copies of Protobuf's own files, which the registry has built in. */
const SKIPPED = /(^|\/)(\.[^/]*|node_modules|google\/protobuf)$/;
/** How a schema in JSON begins in any encoding, read as Latin-1. Avro's data files begin with "Obj". */
const JSON_START = /^[\0\xfe\xff]{0,4}(\xef\xbb\xbf)?[\s\0]*[{["]/;

export interface SchemaFolder {
  readonly files: readonly PlannedFile[];
  /** The paths of the files that might be schemas by their names, but are not loaded. */
  readonly others: readonly string[];
}

export interface LoadObserver {
  /** A file has been read or registered. */
  readonly onProgress: () => void;
  readonly onWarning: (line: string) => void;
}

/** Rejects with `InvalidArgument`. */
export async function readFolder(folder: string, onProgress?: () => void): Promise<SchemaFolder> {
  try {
    const paths = await findFiles(folder, onProgress);
    const texts: TextFile[] = [];
    for (const path of paths.filter((each) => READABLE.test(each))) {
      texts.push({ path, text: withLineFeeds(await readText(join(folder, path))) });
      onProgress?.();
    }
    const files = planFiles(texts, resolve(folder).replaceAll(sep, '/'));
    const planned = new Set(files.map(({ path }) => path));
    const others = paths.filter((path) => !planned.has(path)).sort();
    if (files.length > 0) return { files, others };
    const found = others.length === 0 ? '' : `, only ${listOf(others, NAMED_FILES, ', ')}`;
    throw invalid(`it has no .avsc or .proto file, and no .json or .avro file with a schema${found}`);
  } catch (error) {
    const { path = folder } = error as NodeJS.ErrnoException;
    const cause = error instanceof ClusterError ? error.message : causeOf(error);
    throw refusal(folder, path === folder ? cause : `${path}: ${cause}`);
  }
}

/** Tries every file whose references were registered, so that one startup reports several errors. */
export async function loadFolder(folder: string, send: SendToRegistry, observer: LoadObserver): Promise<Registered[]> {
  const { files, others } = await readFolder(folder, observer.onProgress);
  const loaded = new Map<string, Registered>();
  const problems: string[] = [];
  const leftOut: string[] = [];
  for (const file of files) {
    observer.onProgress();
    const { path, text: schema, schemaType, subject } = file;
    const references = [...file.references].flatMap(([name, target]) => {
      const found = loaded.get(target);
      return found === undefined ? [] : [{ name, subject: found.subject, version: found.version }];
    });
    const lost = file.references.values().find((target) => !loaded.has(target));
    try {
      if (lost === undefined) loaded.set(path, await register(send, subject, { schemaType, schema, references }));
      else leftOut.push(`${path}: it needs ${lost}`);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'InvalidArgument') throw error;
      const earlier = [...loaded].findLast(([, each]) => each.subject === subject)?.[0];
      (file.isGuess ? leftOut : problems).push(`${path}: ${explain(error, file, files, earlier)}`);
    }
  }
  if (problems.length > 0 || loaded.size === 0)
    throw refusal(folder, listOf(problems.length > 0 ? problems : leftOut, NAMED_PROBLEMS, '; '));
  for (const line of warningsOf(files, others, leftOut)) observer.onWarning(`the schemas of ${folder} ${line}`);
  return [...loaded.values()];
}

function warningsOf(files: readonly PlannedFile[], others: readonly string[], leftOut: readonly string[]): string[] {
  const lacking = files.filter(({ schemaType }) => schemaType === 'PROTOBUF').flatMap((file) => lackOf(file));
  const advice = 'to load a schema among them, give it a subject of its own and the ending .avsc or .schema.json';
  return [
    ...(others.length > 0 ? [`are loaded without ${listOf(others, NAMED_FILES, ', ')}; ${advice}`] : []),
    ...(leftOut.length > 0 ? [`are loaded without ${listOf(leftOut, NAMED_FILES, '; ')}`] : []),
    ...(lacking.length > 0 ? [`are loaded, but ${listOf(lacking, NAMED_FILES, '; ')}`] : []),
  ];
}

/** `earlier`: another file with the same subject. */
function explain(error: ClusterError, file: PlannedFile, files: readonly PlannedFile[], earlier?: string): string {
  const unresolved = error.details['unresolved'] as Unresolved | undefined;
  // A folder has no references to add.
  const problem =
    unresolved?.bareReason === undefined
      ? error.message.replace(/\.$/, '')
      : `Invalid schema: ${unresolved.bareReason}`;
  if (error instanceof IncompatibleSchema) {
    if (earlier !== undefined) return `${problem} (it counts as the next version after ${earlier})`;
    return `${problem} (the data folder has that version: start without the schemas, and delete the subject)`;
  }
  if (unresolved === undefined) return problem;
  // An import may pass on the types of its own imports.
  const reached = new Set([file]);
  for (const { references } of reached) {
    const paths = [...references.values()];
    for (const each of files) if (paths.includes(each.path)) reached.add(each);
  }
  const lacking = [...reached].flatMap((each) => lackOf(each, unresolved.imports));
  return lacking.length > 0 ? `${problem} (${lacking.join('; ')})` : problem;
}

/** `unknown`: imports that the registry lacks, whatever their paths suggest. */
function lackOf({ path, missing }: PlannedFile, unknown: readonly string[] = []): string[] {
  const names = missing.filter((name) => !BUILT_IN.test(name) || unknown.includes(name));
  return names.length === 0 ? [] : [`no file of the folder provides ${names.join(' or ')}, which ${path} needs`];
}

function listOf(texts: readonly string[], most: number, separator: string): string {
  const rest = texts.length > most ? [`and ${texts.length - most} more`] : [];
  return [...texts.slice(0, most), ...rest].join(separator);
}

function refusal(folder: string, reason: string): ClusterError {
  return new ClusterError('InvalidArgument', `Cannot load the schemas in ${folder}: ${reason}`, { setting: 'schemas' });
}

/** Follows links, but enters no folder twice. */
async function findFiles(folder: string, onProgress?: () => void): Promise<string[]> {
  const paths = [] as string[];
  const entered = new Set<string>();
  let entries = 0;
  let candidates = 0;
  const note = (path: string): void => {
    if (READABLE.test(path) || UNREADABLE.test(path)) paths.push(path);
    if (CANDIDATE.test(path)) candidates += 1;
  };
  const enter = async (prefix: string): Promise<void> => {
    const real = await realpath(join(folder, prefix));
    if (entered.has(real)) return;
    entered.add(real);
    onProgress?.();
    for (const entry of await readdir(join(folder, prefix), { withFileTypes: true })) {
      const path = prefix + entry.name;
      if ((entries += 1) > MAX_ENTRIES || candidates > MAX_FILES)
        throw invalid(`it has over ${MAX_FILES} possible schemas or ${MAX_ENTRIES} files; name a folder further down`);
      if (SKIPPED.test(path)) continue;
      const found = entry.isSymbolicLink() ? await stat(join(folder, path)).catch(() => entry) : entry;
      if (found.isDirectory()) await enter(`${path}/`);
      else if (found.isFile()) note(path);
    }
  };
  await enter('');
  return paths;
}

/** A file that may as well hold data gives no text if it cannot be read as a schema. */
async function readText(path: string): Promise<string> {
  let isSchema = !/(?<!schema)\.json$|\.avro$/i.test(path);
  try {
    if ((await stat(path)).size > MAX_FILE_MIB * 2 ** 20) throw new Error(`it has more than ${MAX_FILE_MIB} MiB`);
    const bytes = await readFile(path);
    isSchema ||= /-(key|value)\.\w+$/.test(path) && JSON_START.test(bytes.toString('latin1'));
    return decodeText(bytes);
  } catch (error) {
    if (codeOf(error) !== undefined) throw error;
    if (!isSchema) return '';
    throw invalid(`${path}: ${causeOf(error)}`);
  }
}
