/**
 * Loads the program's bundles together with the code that V8 compiled for them in an earlier run. Otherwise each thread
 * would parse and compile the same functions again. That code fits only one version of V8 with the same flags, so it
 * cannot be part of the package: the first runs write it.
 */
import { isAscii } from 'node:buffer';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, sep } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { setTimeout } from '../base/time/real-time.ts';
import { freeMemory } from './free-memory.ts';

/**
 * V8 compiles a function at its first call, so the code is saved again at each of these ages of a bundle. A later run
 * continues with the first age that no run has reached.
 */
const SAVING_AGES_MS = [30, 120, 500, 2_000];
const OPENING = '(function (exports, require, module, __filename, __dirname) {';
const CLOSING = '\n})';
/** A file begins with its checksum and its age. V8 copies code that does not begin at a multiple of eight bytes. */
const AGE_AT = 4;
const CODE_AT = 8;
/** V8's cached data begins with checksums of its version and its flags. */
const FLAGS_END = 20;
/** An event of the process, since the loader is a separate bundle, and may belong to another copy of Conclave. */
const SAVE_NOW = Symbol.for('conclave.saveCompiledCode');

/** Each function saves a bundle for which there is no code yet. */
const unsaved = new Set<() => void>();

interface Module {
  exports: unknown;
  /** A script cannot use `import()` itself, so the build makes bundles call this. */
  readonly import: (name: string) => Promise<unknown>;
}

interface CacheFile {
  readonly root: string;
  /** The folder of the flags with which the script was compiled. */
  readonly folder: string;
  readonly path: string;
  /**
   * The checksum of the source, since V8 itself compares only its length. It covers the source's path too, which the
   * compiled code may keep for stack traces.
   */
  readonly sourceChecksum: number;
}

/** Returns a `require` for the paths of bundles. `root` null: they are loaded as any other module. */
export function createBundleLoader(root: string | null): (path: string) => unknown {
  if (root === null) return loadPlainly;
  if (!process.listeners(SAVE_NOW).includes(saveUnsaved)) process.on(SAVE_NOW, saveUnsaved);
  const modules = new Map<string, Module>();
  const load = (path: string): unknown => {
    const known = modules.get(path);
    if (known !== undefined) return known.exports;
    // Let Node throw its usual error for a missing module.
    if (!existsSync(path)) return loadPlainly(path);
    const run = compile(path, root).runInThisContext() as (...parameters: unknown[]) => void;
    const module: Module = { exports: {}, import: (name) => import(name) };
    const own = dirname(path);
    // With `join`, these calls would wake V8's optimiser, which costs a start 3 MB and a tenth of its time.
    const require = (name: string): unknown =>
      name.startsWith('./') ? load(own + sep + name.slice(2)) : (process.getBuiltinModule(name) ?? loadPlainly(name));
    modules.set(path, module);
    try {
      run(module.exports, require, module, path, own);
    } catch (error) {
      modules.delete(path);
      throw error;
    }
    return module.exports;
  };
  return load;
}

/** Call it before a flag of V8 changes. Afterwards, the bundles that this thread has loaded cannot be saved. */
export function saveCompiledCode(): void {
  process.emit(SAVE_NOW);
}

function saveUnsaved(): void {
  for (const saveNow of unsaved) saveNow();
}

/**
 * The folder for the present flags of V8, which a program can change while it runs. In a shared folder, processes with
 * different flags would keep replacing each other's code. `cachedDataVersionTag()` would load `node:v8`.
 */
export function findCodeCacheFolder(root: string): string {
  const tag = crc32(new Script('').createCachedData().subarray(0, FLAGS_END));
  return `${root}${sep}${process.version}-${process.arch}-${tag.toString(16)}`;
}

function loadPlainly(name: string): unknown {
  return createRequire(import.meta.url)(name);
}

function compile(path: string, root: string): Script {
  const folder = findCodeCacheFolder(root);
  const source = readAsFunction(path);
  const file: CacheFile = {
    root,
    folder,
    path: `${folder}${sep}${basename(dirname(path))}-${basename(path, '.cjs')}`,
    sourceChecksum: crc32(source, crc32(path)),
  };
  const saved = readSaved(file);
  // The build writes only ASCII, which is copied faster as Latin-1 than it is decoded as UTF-8.
  const script = new Script(source.toString(isAscii(source) ? 'latin1' : 'utf8'), {
    filename: path,
    columnOffset: -OPENING.length,
    cachedData: saved?.subarray(CODE_AT),
  });
  const savedAgeMs = script.cachedDataRejected === false ? (saved?.readUInt32LE(AGE_AT) ?? 0) : 0;
  freeMemory(saved === null ? [source] : [source, saved]);
  const saveAt = (ageMs = 0): void => {
    unsaved.delete(saveAt);
    save(file, script, ageMs);
  };
  if (script.cachedDataRejected !== false) unsaved.add(saveAt);
  for (const ageMs of SAVING_AGES_MS) {
    if (ageMs > savedAgeMs) setTimeout(() => saveAt(ageMs), ageMs).unref();
  }
  return script;
}

/** Reads the source wrapped in a function, as bytes: joining strings would put a second copy of it on the heap. */
function readAsFunction(path: string): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const source = Buffer.alloc(OPENING.length + size + CLOSING.length);
    const start = source.write(OPENING);
    source.write(CLOSING, start + readSync(descriptor, source, start, size, 0));
    return source;
  } finally {
    closeSync(descriptor);
  }
}

/** Null: the file is missing, is for another source, or is damaged, which V8 would not survive. */
function readSaved({ path, sourceChecksum }: CacheFile): Buffer | null {
  try {
    const saved = readFileSync(path);
    return saved.readUInt32LE(0) === crc32(saved.subarray(AGE_AT), sourceChecksum) ? saved : null;
  } catch {
    return null;
  }
}

/**
 * Threads of many processes may save at once, so each writes a new file. To truncate a shared one, they would queue for
 * its lock in the kernel, which can take over ten seconds on a starved machine.
 */
function save(file: CacheFile, script: Script, ageMs: number): void {
  // V8 marks the code with the present flags, so a later run would reject it in this folder.
  const haveFlagsChanged = (): boolean => findCodeCacheFolder(file.root) !== file.folder;
  try {
    if (haveFlagsChanged()) return;
    mkdirSync(file.folder, { recursive: true });
    accessSync(file.folder, constants.W_OK);
    const saved = Buffer.concat([Buffer.alloc(CODE_AT), script.createCachedData()]);
    // Another thread may have changed them just now.
    if (haveFlagsChanged()) return;
    // Another thread of the same kind has run more of the code, for instance as the leader.
    if (script.cachedDataRejected !== true && (readSaved(file)?.length ?? 0) > saved.length) return;
    saved.writeUInt32LE(ageMs, AGE_AT);
    saved.writeUInt32LE(crc32(saved.subarray(AGE_AT), file.sourceChecksum), 0);
    if (existsSync(file.path)) unlinkSync(file.path);
    writeFileSync(file.path, saved, { flag: 'wx' });
  } catch {
    // Another thread is saving, or the folder cannot be written. Without a file, a start compiles the code.
  }
}
