/** Observes and disturbs this thread's calls of `node:fs`, below the real `Disk`. */
import fs from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';

type Method = (this: FileHandle, ...args: never[]) => unknown;
type Wrappers = Record<string, (original: Method) => Method>;

async function withWrapped<T>(target: object, wrappers: Wrappers, body: () => T | Promise<T>): Promise<T> {
  const originals = Object.keys(wrappers).map((name) => [name, Reflect.get(target, name) as Method] as const);
  for (const [name, original] of originals) Reflect.set(target, name, wrappers[name]?.(original));
  try {
    return await body();
  } finally {
    Object.assign(target, Object.fromEntries(originals));
  }
}

/** Each read and write moves at most `maxBytes`, as the system may at any time. */
export function withShortTransfers<T>(maxBytes: number, body: () => T): Promise<T> {
  const { writeSync } = fs;
  const shortened =
    (original: Method): Method =>
    (...args) =>
      Reflect.apply(original, fs, args.with(3, Math.min(Number(args[3]), maxBytes) as never)) as number;
  const writevSync = () => (descriptor: number, parts: Uint8Array[], position: number) => {
    const whole = Buffer.concat(parts);
    return writeSync(descriptor, whole, 0, Math.min(whole.length, maxBytes), position);
  };
  return withWrapped(fs, { readSync: shortened, writeSync: shortened, writevSync }, body);
}

/** The changes and syncs below `folder`, such as `write log-1`, `sync .` and `rename a b`. Repeats count once. */
export async function recordFileCalls(folder: string, body: () => unknown): Promise<string[]> {
  const calls: string[] = [];
  const nameOf = (path: string): string => relative(folder, path).replaceAll(sep, '/') || '.';
  function pathOf(descriptor: number): string | undefined {
    const { ino } = fs.fstatSync(descriptor, { bigint: true });
    const paths = ['', ...fs.readdirSync(folder, { recursive: true, encoding: 'utf8' })].map((name) =>
      join(folder, name),
    );
    return paths.find((path) => fs.statSync(path, { bigint: true, throwIfNoEntry: false })?.ino === ino);
  }
  const recorded =
    (verb: string, pathsOf: (args: unknown[], handle: FileHandle) => unknown[]) =>
    (original: Method): Method =>
      function (...args) {
        const paths = pathsOf(args, this);
        if (paths.every((path) => typeof path === 'string')) {
          const call = [verb, ...paths.map(nameOf)].join(' ');
          if (calls.at(-1) !== call) calls.push(call);
        }
        return original.apply(this, args);
      };
  const onDescriptor = (verb: string) => recorded(verb, ([descriptor]) => [pathOf(descriptor as number)]);
  const wrappers = {
    writeSync: onDescriptor('write'),
    writevSync: onDescriptor('write'),
    ftruncateSync: onDescriptor('truncate'),
    fsyncSync: onDescriptor('sync'),
    fdatasyncSync: onDescriptor('sync'),
    copyFileSync: recorded('write', ([, to]) => [to]),
    renameSync: recorded('rename', (args) => args),
    rmSync: recorded('remove', ([path]) => [path]),
  };
  const handle = await fs.promises.open(process.execPath);
  await handle.close();
  const ofHandles = { sync: recorded('sync', (_, { fd }) => [pathOf(fd)]) };
  await withWrapped(Object.getPrototypeOf(handle) as object, ofHandles, () => withWrapped(fs, wrappers, body));
  return calls;
}
