/** `npm test -- --watch`: runs the tests again after each change of a source file. */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { readdirSync, watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../', import.meta.url));
/** An editor or a formatter saves in several steps. */
const DEBOUNCE_MS = 100;
const TEMPORARY_FILE = /^\.|~$/;

export async function watchAndRun(runnerArguments: readonly string[]): Promise<never> {
  for (;;) {
    const changes = new EventEmitter();
    const changed = once(changes, 'change');
    const watchers = watchSources(() => changes.emit('change'));
    await runTests(runnerArguments);
    console.log('\nWaiting for a change. Press Ctrl-C to end.');
    await changed;
    for (const watcher of watchers) watcher.close();
    await setTimeout(DEBOUNCE_MS);
  }
}

/** Each folder has its own watcher: on Linux, a recursive one loses a file that an editor has replaced. */
function watchSources(onChange: () => void): FSWatcher[] {
  const tops = ['src', 'actors', 'bench', 'test'].map((name) => join(root, name));
  const entries = tops.flatMap((top) => readdirSync(top, { recursive: true, withFileTypes: true }));
  return [...new Set([...tops, ...entries.map(({ parentPath }) => parentPath)])].map((folder) =>
    watch(folder, (_event, name) => {
      if (!TEMPORARY_FILE.test(name ?? '')) onChange();
    }),
  );
}

async function runTests(runnerArguments: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, ['test/run.ts', ...runnerArguments], { cwd: root, stdio: 'inherit' });
  const end = (): boolean => child.kill();
  process.once('exit', end);
  await once(child, 'exit');
  process.off('exit', end);
}
