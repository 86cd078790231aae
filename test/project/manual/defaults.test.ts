/**
 * The manual's table of defaults agrees with the clusters that each start gives.
 * @long It starts five clusters.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { brokerOptions } from '../../../src/cluster/kafka/options/broker-options.ts';
import { startCluster } from '../../../src/index.ts';
import { readClusterSize, type ClusterSize } from '../../support/cli/cluster-size.ts';
import { mainFile, runCommand, startCommand } from '../../support/cli/command.ts';
import { withDeadline } from '../../support/deadline.ts';
import { readProjectFile } from '../../support/project/repository.ts';

interface Modes {
  strict?: boolean;
  eager?: boolean;
  advice?: boolean;
}

const page = must(readProjectFile('src/docs/reference/defaults.md'), 'the manual has the page');

function rowOf(start: string): string[] {
  const rows = page.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
  const row = rows.find((cells) => cells[1] === start);
  return must(row, `the table has a row ${start}`).slice(2, -1);
}

function cellsOf({ brokers, nodes, partitions }: ClusterSize, { strict, eager, advice }: Modes): string[] {
  assert.is(strict, true);
  const modes = [eager, advice].map((isOn) => (isOn === true ? 'yes' : 'no'));
  return [brokers, nodes, ...modes, partitions].map(String);
}

function modesOf(...words: string[]): Modes {
  const request = must(parseCommandLine(words, { stdout: () => undefined, columns: 80 }), 'it is a command');
  return ('cluster' in request ? request.cluster : request) as Modes;
}

const test = suite('the table of defaults');

test('startCluster()', async () => {
  const cluster = await startCluster();
  const { settings } = brokerOptions();
  const size = {
    brokers: cluster.brokerIds.length,
    nodes: cluster.nodeIds.length,
    partitions: settings.defaultPartitions,
  };
  await cluster.stop();
  assert.equal(rowOf('`startCluster()`'), cellsOf(size, settings));
});

test('up', async () => {
  const up = startCommand(['up', '--port', '0', '--listen', '127.0.0.1:0', '--output', 'json']);
  try {
    let line = '';
    await up.waitForOutput('its addresses', (stdout) => (line = stdout).includes('\n'));
    const { url } = JSON.parse(line.slice(0, line.indexOf('\n'))) as { url: string };
    assert.equal(rowOf('`conclave up`'), cellsOf(await readClusterSize(url), modesOf('up')));
  } finally {
    up.child.kill('SIGINT');
    await up.ended;
  }
});

for (const command of ['run', 'drill']) {
  test(command, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-defaults-'));
    try {
      const program = fileURLToPath(new URL('../../support/cli/cluster-size-program.ts', import.meta.url));
      const file = join(folder, 'size.json');
      const words = [command, '--', process.execPath, program, file];
      await runCommand(words);
      const size = JSON.parse(readFileSync(file, 'utf8')) as ClusterSize;
      assert.equal(rowOf(`\`conclave ${command}\``), cellsOf(size, modesOf(...words)));
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
}

test('the launchers, of which the annotation prefers another number of partitions', async () => {
  const launch = spawn(process.execPath, [mainFile, 'launch'], { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(launch, 'exit');
  try {
    const [line] = (await withDeadline('its addresses', 120_000, once(createInterface(launch.stdout), 'line'))) as [
      string,
    ];
    const size = await readClusterSize((JSON.parse(line) as { url: string }).url);
    assert.equal(rowOf('launchers'), cellsOf(size, modesOf('launch')));
    const java = readProjectFile('src/launchers/jvm/src/main/java/conclave/Clusters.java') ?? '';
    const partitions = Number(/"--prefer=num\.partitions=(\d+)"/.exec(java)?.[1]);
    assert.equal(rowOf('`@ConclaveTest`'), cellsOf({ ...size, partitions }, modesOf('launch')));
  } finally {
    launch.stdin.end();
    await exited;
  }
});

test.run();
