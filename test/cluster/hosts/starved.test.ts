/**
 * Sixteen clusters start at once beside thirty busy processes.
 * @proof It takes the whole machine for a minute.
 */
import { execFile, spawn } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile } from '../../support/cli/command.ts';

const program = `
  import { startCluster } from '${import.meta.resolve('conclave')}';
  await (await startCluster({ brokers: 3 })).stop();
`;
const STARTS = {
  library: ['--input-type=module', '--eval', program],
  command: [mainFile, 'run', '--schema-registry', '--', 'true'],
};

const test = suite('a starved machine');

for (const [name, words] of Object.entries(STARTS)) {
  test(`all starts by the ${name} succeed`, async () => {
    const busy = Array.from({ length: 30 }, () => spawn('sh', ['-c', 'while :; do :; done']));
    try {
      const starts = Array.from({ length: 16 }, () => promisify(execFile)(process.execPath, words));
      const results = await Promise.allSettled(starts);
      const failures = results.flatMap((result) => (result.status === 'rejected' ? [String(result.reason)] : []));
      assert.equal(failures, []);
    } finally {
      for (const child of busy) child.kill('SIGKILL');
    }
  });
}

test.run();
