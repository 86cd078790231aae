/**
 * Avro consumers with the registry clients of Python and Node. Each of their two bugs fails only under its own fault.
 * @proof Six drills wait for messages that never come.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { installFromPypi } from '../../clients/clients.ts';
import { installWithNpm } from '../../support/project/downloads.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { drillService } from './services.ts';

const test = suite('drills of Avro consumers');

const program = fileURLToPath(new URL('test/drill/services/avro-reader', repositoryRoot));
const CLUSTER = ['--brokers', '1', '--topic', 'orders:1', '--schema-registry'];
const FLAGS = [...CLUSTER, '--timeout', '2m', '--only', 'unreadable,registry-outage'];

const CLIENTS: Readonly<Record<string, () => Promise<string[]>>> = {
  async Python() {
    const folder = await installFromPypi('confluent-kafka', ['avro', 'protobuf', 'json']);
    return ['env', `PYTHONPATH=${folder}`, 'python3', `${program}.py`];
  },
  async Node() {
    const folder = await installWithNpm('@kafkajs/confluent-schema-registry@4.1.0', 'kafkajs@2.2.4');
    return ['sh', '-c', 'cd "$0" && exec "$@"', folder, process.execPath, `${program}.js`];
  },
};

for (const [name, find] of Object.entries(CLIENTS)) {
  test(name, async () => {
    const command = await find();
    const drills = ['fixed', 'skips-all', 'retries-all'].map(async (bug) => {
      const { results } = await drillService('avro-reader', [...command, bug], FLAGS);
      return results.map(({ fault, outcome }) => `${fault} ${outcome}`).join(', ');
    });
    assert.equal(await Promise.all(drills), [
      'unreadable passed, registry-outage passed',
      'unreadable passed, registry-outage failed',
      'unreadable failed, registry-outage passed',
    ]);
  });
}

test.run();
