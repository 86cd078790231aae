/** A call that fails because of a user's state machine names the mistake. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import { messageOf } from '../../../src/base/errors/errors.ts';
import { startCluster } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import create, { entryOf, scriptedMachine as stateMachine } from './scripted-machine.ts';

const test = suite('replicas: errors of calls');
const BRIEFLY = { timeoutMs: 100 };

test('an uncaught error of a timer fails the calls', () =>
  withCluster('timer', { stateMachine, nodes: 1 }, async (cluster) => {
    await cluster.propose(entryOf('throwLater'));
    await eventually(async () => (await cluster.status()).problems.join().includes('too late'), 'the crash');
    await rejects(cluster.propose(entryOf('count')), /uncaught error.*too late/);
    await rejects(cluster.query(entryOf('count')), /uncaught error.*too late/);
  }));

test('calls that time out name the method that has not returned', () =>
  withCluster('loop', { stateMachine, nodes: 1 }, async (cluster) => {
    const message = /apply\(\) has not returned on node 1/;
    const write = (): Promise<string> => cluster.propose(entryOf('block'), BRIEFLY).then(() => '', messageOf);
    await eventually(async () => message.test(await write()), 'the name of the method');
    await rejects(cluster.query(entryOf('count'), BRIEFLY), { code: 'Timeout', message });
  }));

test('the error for a path, a string or a function shows how to make a URL object', async () => {
  for (const given of ['./machine.js', stateMachine.href, create])
    await rejects(startCluster({ stateMachine: given as never }), /URL object.*new URL\(.*meta\.url.*pathToFileURL\(/);
});

test.run();
