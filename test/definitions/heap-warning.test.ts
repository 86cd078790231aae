/**
 * A state that nears its thread's heap gets a warning before it ends the node.
 * @long It fills a small heap in a process of its own.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';

const test = suite('the heap of a state machine');

const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);
const program = `
  const { startCluster } = await import(${urlOf('../../src/index.ts')});
  const stateMachine = new URL(${urlOf('../support/machines/growing-machine.ts')});
  const cluster = await startCluster({ stateMachine, nodes: 1, proposalTimeoutMs: 60_000 });
  const client = cluster.client((await import(stateMachine)).default);
  let isWarned = false;
  process.on('warning', ({ message }) => (isWarned ||= message.includes('heap')));
  let megabytes = 0;
  while (!isWarned) megabytes = await client.addMegabyte();
  console.log(megabytes);
  await cluster.stop();
`;

test('the warning comes between half and all of the heap, and names the remedy', async () => {
  const flags = ['--max-old-space-size=96', '--input-type=module', '--eval', program];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, flags);
  assert.ok(Number(stdout) > 20, stdout);
  assert.match(stderr, /ConclaveWarning: .* uses \d+ MiB of its heap of \d+ MiB.*--max-old-space-size=\d+/);
});

test.run();
