/**
 * `conclave up` as a job of an interactive shell, and what it and `conclave link` say about faults of links.
 * @long It starts a shell on a pseudo-terminal, with a cluster.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { onLinux } from '../../../src/base/platform/system.ts';
import { mainFile, runCommand, startUp } from '../../support/cli/command.ts';
import { eventually } from '../../support/deadline.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('up in a shell');
const FRAME = '\u001b[H';
const SPINNER = '\u001b[2K';

if (onLinux)
  test('the live screen appears only in the foreground, and sums up a partition', async () => {
    const env = { ...process.env, TERM: 'xterm', NO_COLOR: '1', HISTFILE: '', NODE: process.execPath, MAIN: mainFile };
    const shell = spawn('python3', ['-c', 'import pty; pty.spawn(["bash", "--norc", "-i"])'], { env });
    const ended = once(shell, 'exit');
    let output = '';
    shell.stdout.on('data', (chunk) => (output += String(chunk)));
    const shows = (pattern: RegExp): Promise<boolean> => eventually(() => pattern.test(output), String(pattern));
    const type = (keys: string, expected: RegExp): Promise<boolean> => {
      output = '';
      shell.stdin.write(keys);
      return shows(expected);
    };
    try {
      await type('stty cols 80 rows 24; "$NODE" "$MAIN" up --brokers 0 --listen 127.0.0.1:0 &\n', /NODE +ROLE/);
      const url = /http:[\d./:]+/.exec(output)?.[0] ?? '';
      await ask({ url }, 'POST /v1/partition', { body: { groups: [[1], [2, 3]] } });
      await shows(/1-3.* cut/);
      assert.not(output.includes(FRAME) || output.includes(SPINNER), output);
      await type('fg\n', /2 links are not connected[^]*the network is partitioned: 1 \| 2, 3/);
      assert.not.match(output, '! link 1-3');
      await type('\u001a', /Stopped/);
      await type('bg\n', /&/);
      await ask({ url }, 'POST /v1/heal');
      await shows(/1-3.* healed/);
      assert.not.match(output, FRAME);
    } finally {
      // The terminal closes, and the shell passes SIGHUP on to its jobs.
      shell.kill();
      await ended;
    }
  });

test('link commands say what they have set', async () => {
  const up = await startUp('--brokers=0', '--nodes=3');
  const link = async (line: string): Promise<string> => {
    const { stdout, stderr } = await runCommand(['link', ...line.split(' '), '--url', up.url]);
    return stderr + stdout;
  };
  try {
    assert.match(await link('delay 1 2 50'), '50 needs a unit, such as 50ms');
    assert.is(await link('delay 1 2 0'), 'link 1-2 delayed by 0 s\n');
    assert.is(await link('drop 1 2 1% --delay 5ms..20ms'), 'link 1-2 lossy and delayed by 5 ms to 20 ms\n');
    assert.match(await link('delay 1 2 5..20ms'), '5 needs a unit');
    assert.match(await link('partition 1 2,3'), /^LINK/);
    assert.match(await link('partition 1,2 3'), 'adds to the earlier cuts of 1-2.');
  } finally {
    up.child.kill();
    await up.ended;
  }
});

test.run();
