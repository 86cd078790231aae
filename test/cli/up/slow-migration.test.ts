/** A slow `migrate` is named as such, and does not count for `--exit-when-unready`. */
import { rejects } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../src/base/platform/built-files.ts';
import { watchReadiness } from '../../../src/cli/up/stay-up.ts';
import { UnreadyTime } from '../../../src/cli/up/unready-time.ts';
import { check } from '../../../src/cluster/status.ts';
import { checkStore, type EtcdReport } from '../../../src/etcd/etcd-status.ts';
import { encodeCall } from '../../../src/definitions/format.ts';
import { startCluster } from '../../../src/index.ts';
import { whyNotReady } from '../../../src/service/readiness.ts';
import type { ServedHandle } from '../../../src/service/served.ts';
import { withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('a slow migration');
const HOUR_MS = 3_600_000;

test('the first hour in migrate does not count, but the time around it does', () => {
  const time = new UnreadyTime();
  const counted = [
    time.count('ready', 0),
    time.count('unready', 100),
    time.count('unready', 300),
    time.count('migrating', 300 + HOUR_MS),
    time.count('migrating', 350 + HOUR_MS),
    time.count('ready', 400 + HOUR_MS),
    time.count('migrating', 500 + HOUR_MS),
    time.count('migrating', 600 + HOUR_MS),
    time.count('unready', 630 + HOUR_MS),
  ];
  assert.equal(counted, [0, 0, 200, 200, 250, 0, 0, 0, 30]);
});

const ENGINES = {
  'Raft nodes': (method?: string) => {
    const blocked = new Map(method === undefined ? [] : [[1, method]]);
    return check({ leader: { id: 1, term: 1 }, nodes: [], links: [], failures: new Map(), metadata: null, blocked });
  },
  etcd: (blockedIn?: string) => {
    const answers = { member: { version: '3.6.0', databaseBytes: 1 }, alarms: [], compaction: null };
    const report = { problem: null, joined: true, controller: 'a', answers, blockedIn };
    return checkStore(report as unknown as EtcdReport, null);
  },
};

for (const [engine, statusIn] of Object.entries(ENGINES)) {
  test(`on ${engine}, migrate fails the readiness, but only another method ends the process`, async () => {
    const migrating = { status: () => Promise.resolve(statusIn('migrate')) } as ServedHandle;
    assert.match((await whyNotReady(migrating)) ?? '', 'migrate() has not returned');
    const methods = [undefined, 'migrate', 'migrate', 'apply'];
    const handle = { status: () => Promise.resolve(statusIn(methods.shift())) } as ServedHandle;
    await rejects(watchReadiness(handle, 1, AbortSignal.timeout(60_000)), /apply\(\) has not returned/);
  });
}

/** Version 2 blocks in this run of its `migrate`, and says so through a channel that is named after the folder. */
function writeVersions(folder: string, blockedRun: number): [URL, URL] {
  const library = builtFile('library/state-machine.js').href;
  const first = `import { defineStateMachine } from '${library}';
    export const common = { name: 'slow', state: () => ({ count: 0 }), commands: { add: (state) => ++state.count } };
    export default defineStateMachine(common);`;
  const second = `import { defineStateMachine } from '${library}';
    import previous, { common } from './first.mjs';
    let runs = 0;
    export default defineStateMachine({ ...common, version: 2, previous, checkDeterminism: false, migrate(state) {
      if (++runs < ${blockedRun}) return state;
      new BroadcastChannel(${JSON.stringify(folder)}).postMessage(null);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    } });`;
  writeFileSync(join(folder, 'first.mjs'), first);
  writeFileSync(join(folder, 'second.mjs'), second);
  return [pathToFileURL(join(folder, 'first.mjs')), pathToFileURL(join(folder, 'second.mjs'))];
}

for (const [name, blockedRun] of [
  ['a trial', 1],
  ['the logged run', 3],
] as const) {
  test(`a start that ends in ${name} names migrate`, () =>
    withDataDir(async (folder) => {
      const [first, second] = writeVersions(folder, blockedRun);
      const options = { nodes: 1, dataDir: join(folder, 'data'), proposalTimeoutMs: 60_000 };
      await withCluster('version 1', { ...options, stateMachine: first }, (cluster) =>
        cluster.propose(encodeCall('add', [], 1)),
      );
      const channel = new BroadcastChannel(folder);
      const starting = new AbortController();
      // The host checks the machine on a shorter timer of this thread, which therefore fires first.
      channel.addEventListener('message', () =>
        AbortSignal.timeout(500).addEventListener('abort', () => starting.abort()),
      );
      const started = startCluster({ ...options, stateMachine: second, signal: starting.signal });
      await rejects(
        started.finally(() => channel.close()),
        /migrate\(\) has not returned/,
      );
    }));
}

test.run();
