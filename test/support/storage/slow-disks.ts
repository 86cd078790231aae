/** Data folders whose syncs a test can delay or fail, through a module that is preloaded in each new thread. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withDataDir } from './data-dirs.ts';

/**
 * A stall waits for a child process, because ending a thread would interrupt `Atomics.wait`. The child also ends after
 * four minutes, since a test that has crashed cannot exit before that.
 */
const PRELOAD = `
  const fs = require('node:fs');
  const { join } = require('node:path');
  const { execFileSync } = require('node:child_process');
  const WAIT = 'setInterval(() => (fs.existsSync(process.argv[1]) && process.uptime() < 240) || process.exit(), 50)';
  const { openSync, fdatasyncSync } = fs;
  const paths = new Map();
  fs.openSync = (path, ...rest) => {
    const descriptor = openSync(path, ...rest);
    paths.set(descriptor, String(path));
    return descriptor;
  };
  fs.fdatasyncSync = (descriptor) => {
    const [node] = /(node|broker)-\\d+/.exec(paths.get(descriptor)) ?? [];
    if (fs.existsSync(join(__dirname, 'failed-' + node))) throw Object.assign(new Error('EIO'), { code: 'EIO' });
    const isMade = fs.existsSync(join(__dirname, 'data', String(node), 'identity.json'));
    const stalled = join(__dirname, (isMade ? 'stalled-' : 'stalled-new-') + node);
    if (fs.existsSync(stalled)) execFileSync(process.execPath, ['-e', WAIT, stalled], { env: {} });
    if (fs.existsSync(join(__dirname, 'slow'))) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
    fdatasyncSync(descriptor);
  };`;

export interface SlowDisks {
  readonly dataDir: string;
  /** Each sync of every node takes 700 ms from now on. */
  readonly slowDown: () => void;
  /** The node's syncs do not return until `work` has settled. */
  readonly whileStalled: <Result>(id: number, work: () => Promise<Result>) => Promise<Result>;
  /** The same for the syncs that create the node's folder. */
  readonly whileCreationStalled: <Result>(id: number, work: () => Promise<Result>) => Promise<Result>;
  /** The syncs in this folder, such as `broker-1`, fail until `work` has settled. */
  readonly whileFailing: <Result>(name: string, work: () => Promise<Result>) => Promise<Result>;
}

export function withSlowDisks(body: (disks: SlowDisks) => Promise<unknown>): Promise<void> {
  return withDataDir(async (folder) => {
    const preload = join(folder, 'preload.cjs');
    writeFileSync(preload, PRELOAD);
    // A thread reads the variable only if it gets options of its own, which any flag of the inspector causes.
    const variables = {
      NODE_OPTIONS: `--inspect-publish-uid=http --require ${JSON.stringify(preload)}`,
      CONCLAVE_THREAD_PRELOADS: 'on',
    };
    const whileMarked = <Result>(name: string, work: () => Promise<Result>): Promise<Result> => {
      writeFileSync(join(folder, name), '');
      return work().finally(() => rmSync(join(folder, name)));
    };
    const before = { ...process.env };
    Object.assign(process.env, variables);
    try {
      await body({
        dataDir: join(folder, 'data'),
        slowDown: () => writeFileSync(join(folder, 'slow'), ''),
        whileStalled: (id, work) => whileMarked(`stalled-node-${id}`, work),
        whileCreationStalled: (id, work) => whileMarked(`stalled-new-node-${id}`, work),
        whileFailing: (name, work) => whileMarked(`failed-${name}`, work),
      });
    } finally {
      for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
      Object.assign(process.env, before);
    }
  });
}
