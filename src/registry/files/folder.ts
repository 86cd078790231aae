/** Reads the schema files of a project's folder, and registers them. */
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { ClusterError, invalid, messageOf } from '../../errors.js';
import { causeOf } from '../../system-errors.js';
import { decodeText } from '../../text-input.js';
import type { SendToRegistry } from '../host-messages.js';
import { planFiles, type PlannedFile, type TextFile } from './plan.js';
import { register, type Registered } from './requests.js';

const MAX_ENTRIES = 50_000;
const MAX_FILES = 2_000;
/** A larger .json file counts as data. */
const MAX_FILE_MIB = 4;
const NAMED_PROBLEMS = 5;
const CANDIDATE = /\.(avsc|proto|json|jsonschema)$/i;
/** The registry has Protobuf's own files, of which projects often keep a copy. */
const SKIPPED = /(^|\/)(\.[^/]*|node_modules|google\/protobuf)$/;

export interface SchemaFolder {
  readonly files: readonly PlannedFile[];
  /** The paths of the .json files that are no schemas. */
  readonly others: readonly string[];
}

/** Rejects with `InvalidArgument`. */
export async function readFolder(folder: string): Promise<SchemaFolder> {
  try {
    const paths = await findFiles(folder);
    const texts: TextFile[] = [];
    for (const path of paths) texts.push({ path, text: await readText(join(folder, path)) });
    const files = planFiles(texts, resolve(folder).replaceAll(sep, '/'));
    if (files.length === 0) throw invalid('it has no .avsc or .proto file, and no .json file with a schema');
    return { files, others: paths.filter((path) => !files.some((file) => file.path === path)) };
  } catch (error) {
    const { path = folder } = error as NodeJS.ErrnoException;
    const cause = error instanceof ClusterError ? error.message : causeOf(error);
    throw refusal(folder, path === folder ? cause : `${path}: ${cause}`);
  }
}

/** Tries every file whose references went in, so that one start names several mistakes. */
export async function loadFolder(folder: string, send: SendToRegistry): Promise<Registered[]> {
  const loaded = new Map<string, Registered>();
  const problems: string[] = [];
  for (const { path, text: schema, schemaType, subject, missing, ...file } of (await readFolder(folder)).files) {
    const references = [...file.references].flatMap(([name, target]) => {
      const found = loaded.get(target);
      return found === undefined ? [] : [{ name, subject: found.subject, version: found.version }];
    });
    if (references.length < file.references.size) continue;
    try {
      loaded.set(path, await register(send, subject, { schemaType, schema, references }));
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'InvalidArgument') throw error;
      const earlier = [...loaded].findLast(([, each]) => each.subject === subject)?.[0];
      problems.push(`${path}: ${messageOf(error).replace(/\.$/, '')}${adviceOn(error.message, missing, earlier)}`);
    }
  }
  if (problems.length === 0) return [...loaded.values()];
  const rest = problems.length > NAMED_PROBLEMS ? [`and ${problems.length - NAMED_PROBLEMS} more`] : [];
  throw refusal(folder, [...problems.slice(0, NAMED_PROBLEMS), ...rest].join('; '));
}

/** `earlier`: another file with the same subject. */
function adviceOn(problem: string, missing: readonly string[], earlier: string | undefined): string {
  if (problem.startsWith('the schema is incompatible')) {
    if (earlier !== undefined) return ` (it counts as the next version after ${earlier})`;
    return ' (the data folder has that version: start without the schemas, and delete the subject)';
  }
  const named = missing.find((name) => problem.includes(name));
  return named === undefined ? '' : ` (no file of the folder provides ${named})`;
}

function refusal(folder: string, reason: string): ClusterError {
  return new ClusterError('InvalidArgument', `cannot load the schemas of ${folder}: ${reason}`, { setting: 'schemas' });
}

/** Follows links, but enters no folder twice. */
async function findFiles(folder: string): Promise<string[]> {
  const [paths, entered] = [[] as string[], new Set<string>()];
  let entries = 0;
  const enter = async (prefix: string): Promise<void> => {
    const real = await realpath(join(folder, prefix));
    if (entered.has(real)) return;
    entered.add(real);
    for (const entry of await readdir(join(folder, prefix), { withFileTypes: true })) {
      const path = prefix + entry.name;
      if ((entries += 1) > MAX_ENTRIES || paths.length > MAX_FILES)
        throw invalid(`it has over ${MAX_FILES} possible schemas or ${MAX_ENTRIES} files; name a folder further down`);
      if (SKIPPED.test(path)) continue;
      const found = entry.isSymbolicLink() ? await stat(join(folder, path)).catch(() => entry) : entry;
      if (found.isDirectory()) await enter(`${path}/`);
      else if (found.isFile() && CANDIDATE.test(path)) paths.push(path);
    }
  };
  await enter('');
  return paths;
}

/** What is not Unicode is Latin-1, which older editors write. */
async function readText(path: string): Promise<string> {
  if ((await stat(path)).size > MAX_FILE_MIB * 2 ** 20) {
    if (/(?<!schema)\.json$/i.test(path)) return '';
    throw invalid(`${path} has more than ${MAX_FILE_MIB} MiB`);
  }
  const bytes = await readFile(path);
  try {
    return decodeText(bytes);
  } catch {
    return bytes.toString('latin1');
  }
}
