/**
 * Time in which a process could not run does not count against the start of its cluster.
 * @long Its processes stand still for longer than their limits.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../../src/index.ts';
import { startCommand } from '../../support/cli/command.ts';

const execute = promisify(execFile);
const standStill = (pid: string): string => `kill -STOP ${pid}; sleep 11; kill -CONT ${pid}`;

/** Stands still once `before` has resolved and `starting` has begun. */
async function startAsleep(before: string, starting: string): Promise<string> {
  const program = `
    import { execSync } from 'node:child_process';
    import { startCluster } from '${import.meta.resolve('conclave')}';
    const first = await ${before};
    const starting = ${starting};
    setImmediate(() => execSync('${standStill('$PPID')}'));
    const started = await starting;
    console.log((first ?? started).bootstrapServers.length, 'brokers');
    process.exit();
  `;
  return (await execute(process.execPath, ['--input-type=module', '--eval', program], { timeout: 120_000 })).stdout;
}

async function runAsleep(): Promise<number> {
  const words = ['run', '--timeout', '10s', '--log-level', 'debug', '--', 'true'];
  const command = startCommand(words);
  await command.waitForOutput('the first actor', (_, stderr) => stderr.includes('"actor"'));
  await execute('sh', ['-c', standStill(String(command.child.pid))]);
  return (await command.ended).exitCode;
}

const test = suite('lost time');

test('a start goes on after its process stood still, in the library and in the command', async () => {
  const results = await Promise.all([
    startAsleep('null', 'startCluster({ nodes: 1, brokers: 1 })'),
    startAsleep('null', 'startCluster({ nodes: 1, brokers: 1, startTimeoutMs: 10_000 })'),
    startAsleep('startCluster({ brokers: 1 })', 'first.addBroker()'),
    runAsleep(),
  ]);
  assert.equal(results, ['1 brokers\n', '1 brokers\n', '2 brokers\n', 0]);
});

test('a start that is stuck still ends, and names the option that allows more', async () => {
  for (const stuck of ['await new Promise(() => setInterval(() => {}, 1000))', 'for (;;);']) {
    const stateMachine = new URL(`data:text/javascript,${encodeURIComponent(stuck)}`);
    const error = await startCluster({ nodes: 1, stateMachine, startTimeoutMs: 1_200 }).catch(
      (thrown: unknown) => thrown,
    );
    assert.match(
      (error as Error).message,
      /^Timed out after \d+ ms .*Set a larger startTimeoutMs to allow more time\.$/,
    );
  }
});

test.run();
