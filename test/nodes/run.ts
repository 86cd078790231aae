/**
 * Runs tests on other versions of Node than the present one: `node dist/test/nodes/run.js [VERSION]...`. Only those
 * parts of the suite run that depend on the engine: threads, files, brokers, the command, the package, the simulator.
 * Unless it runs in full, only the threads, a cluster with brokers and the command do.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { installNode, NODE_VERSIONS } from '../support/project/downloads.js';
import { isInFull } from '../support/in-full.js';

const SHORT = [
  'test/runtime/actor-system',
  'test/runtime/thread-flags',
  'test/cluster/replicas/debugging',
  'test/definitions/typescript',
  'test/cluster/kafka/brokers/start-cost',
  'test/cluster/kafka/helpers/topic',
  'test/cli/command-line',
  'test/cli/remote/remote-verbs',
];
const FURTHER = [
  'test/runtime/reuse',
  'test/consensus/raft/turn',
  'test/consensus/storage/',
  'test/metadata/snapshot',
  'test/simulation/parts',
  'test/cluster/user-state-machine',
  'test/definitions/',
  'test/cluster/hosts/many-clusters',
  'test/cluster/metrics/logs',
  'test/kafka/protocol/',
  'test/cluster/kafka/brokers/brokers',
  'test/cluster/kafka/options/broker-security',
  'test/project/installed-package',
];

const runner = fileURLToPath(new URL('../run.js', import.meta.url));
const named = process.argv.slice(2);
for (const version of named.length === 0 ? Object.keys(NODE_VERSIONS) : named) {
  const { status } = spawnSync(await installNode(version), [runner, ...SHORT, ...(isInFull ? FURTHER : [])], {
    stdio: 'inherit',
  });
  if (status !== 0) process.exitCode = 1;
}
