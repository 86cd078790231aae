/**
 * The command on Windows, which has no /dev/stdin, no SIGTERM and no shell that expands a tilde.
 * @long Wine starts for each command.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { conclaveIn } from '../support/windows/commands.ts';
import { windowsSuite } from '../support/windows/wine.ts';

const TOPICS = 'kind: KafkaTopic\r\nmetadata:\r\n  name: orders\r\nspec:\r\n  partitions: 1\r\n  replicas: 1\r\n';

const { test, run } = windowsSuite('the command on Windows');

test('a cluster in the background reads pipes, stops cleanly, and keeps its data', async (folder) => {
  const conclave = conclaveIn(folder);
  const up = 'up --detach --nodes 1 --brokers 1 --port 0 --listen 0 --data ~\\data --schema-registry 0 -o json';
  const below = join(folder, 'below');
  mkdirSync(below);
  try {
    const { url } = JSON.parse(await conclave(`${up} --topics -`, { input: TOPICS })) as { url: string };
    await conclave(`schema register orders-value /dev/stdin --url ${url}`, { input: '"string"' });
    assert.match(await conclave('down', { cwd: below }), `cluster at ${url} stopped`);
  } finally {
    await conclave('down --all');
  }
  assert.not.ok(existsSync(join(folder, 'data/lock')), 'only a clean stop removes the lock');
  assert.equal(readdirSync(join(folder, 'conclave-user')), []);
  assert.match(await conclave('export ~\\data --format strimzi', { cwd: below }), 'name: orders');
});

run();
