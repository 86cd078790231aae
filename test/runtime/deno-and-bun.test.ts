/**
 * Deno and Bun start a cluster, kill and restart a broker, and send a command to a definition in TypeScript.
 * @proof It downloads both.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { installRuntime } from '../support/project/downloads.ts';
import { installPackage, runProgram } from '../support/project/installed-package.ts';

const PROGRAM = `
  import { startCluster } from 'conclave';
  import counter from './counter.ts';
  const cluster = await startCluster({ brokers: 3 });
  const topic = cluster.topic('invoices');
  await topic.send({ value: 'paid' });
  for (const id of cluster.brokerIds) {
    await cluster.broker(id).kill();
    await cluster.broker(id).restart();
  }
  const { id } = await cluster.waitForLeader();
  await cluster.node(id).kill();
  await cluster.node(id).restart();
  await topic.send({ value: 'sent' });
  console.log((await topic.messages()).map(({ value }) => value).sort().join());
  await cluster.stop();
  const own = await startCluster({ nodes: 1, stateMachine: new URL('./machine.mjs', import.meta.url) });
  await new Promise((resolve) => setTimeout(resolve, 300));
  await own.stop();
  const defined = await startCluster({ nodes: 1, stateMachine: new URL('./counter.ts', import.meta.url) });
  console.log(await defined.client(counter).add(5));
  await defined.stop();
`;
const COUNTER = `
  import { defineStateMachine } from 'conclave/state-machine';
  export default defineStateMachine({
    name: 'counter',
    state: () => ({ total: 0 }),
    commands: { add: (state, amount: number) => (state.total += amount) },
  });
`;
const MACHINE = 'export default () => ({ apply() {}, snapshot: () => new Uint8Array(), restore() {} });';
/** Neither may look for a newer version of itself, or send a report of a crash. */
Object.assign(process.env, { DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' });

const test = suite('Deno and Bun');

for (const [runtime, ...words] of [
  ['deno', 'run', '--allow-all'],
  ['bun', '--no-install'],
] as const) {
  test(`on ${runtime}, messages outlast killed brokers, a command runs, and the program ends by itself`, async () => {
    const installed = await installPackage();
    const { folder } = installed;
    try {
      writeFileSync(join(folder, 'program.mjs'), PROGRAM);
      writeFileSync(join(folder, 'machine.mjs'), MACHINE);
      writeFileSync(join(folder, 'counter.ts'), COUNTER);
      const { stdout, stderr } = await runProgram(folder, await installRuntime(runtime), [...words, 'program.mjs']);
      assert.is(stdout, 'paid,sent\n5\n');
      assert.not.match(stderr, /NotImplemented/);
    } finally {
      installed.remove();
    }
  });
}

test.run();
