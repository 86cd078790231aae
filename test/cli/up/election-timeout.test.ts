/** `conclave up --election-timeout`, and the flags of regions, which change its default. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { clusterOptions } from '../../../src/cli/up/start-nodes.ts';
import type { NodesRequest } from '../../../src/cli/up/up-command.ts';
import { resolveKafkaOptions } from '../../../src/cluster/kafka/options/kafka-options.ts';
import type { ResolvedOptions } from '../../../src/cluster/options/options.ts';

const test = suite('up --election-timeout');

function requestOf(line: string): NodesRequest {
  const parsed = parseCommandLine(line.split(' '), { stdout: () => undefined, columns: 80 });
  const request = JSON.parse(JSON.stringify(parsed)) as NodesRequest & { up?: NodesRequest };
  return request.up ?? request;
}

function optionsOf(line: string): ResolvedOptions {
  const wait = { timeoutMs: 1_000, signal: new AbortController().signal };
  return resolveKafkaOptions(clusterOptions(requestOf(line), () => undefined, wait));
}

/** The election timeout, the heartbeat interval and the deadline of calls. */
function timingOf(line: string): number[] {
  const options = optionsOf(line);
  return [options.electionTimeoutMs, options.heartbeatIntervalMs, options.proposalTimeoutMs];
}

test('every form with Raft nodes takes it', () => {
  for (const form of ['up', 'up --brokers=0', 'up --check', 'up --detach', 'up --state-machine=bank.js'])
    assert.equal(timingOf(`${form} --election-timeout=0.9s`), [900, 100, 5_000], form);
});

test('heartbeats and the deadline of calls follow it', () => {
  assert.equal(timingOf('up'), [300, 100, 5_000]);
  assert.equal(timingOf('up --election-timeout=10ms'), [10, 3, 5_000]);
  assert.equal(timingOf('up --election-timeout=1h'), [3_600_000, 100, 14_400_000]);
});

test('it needs a unit, a value within its range, and Raft nodes', () => {
  for (const value of ['1500', '9ms', '2h', 'soon', ''])
    assert.throws(() => timingOf(`up --election-timeout=${value}`), /from 10ms to 1h, with its unit/, value);
  for (const form of ['up', 'up --state-machine=bank.js'])
    assert.throws(() => timingOf(`${form} --engine=etcd --election-timeout=2s`), /--election-timeout applies to Raft/);
});

test('every form with Raft nodes takes regions, and the default timeouts grow to fit their delay', () => {
  for (const form of ['up', 'up --check', 'up --detach', 'up --state-machine=bank.js']) {
    const { regions, linkDelayMs } = optionsOf(`${form} --regions=1,2/3 --link-delay=70ms`);
    assert.equal([regions, linkDelayMs], [[[1, 2], [3]], 70], form);
  }
  assert.equal(optionsOf('up --regions=1,2 --regions=3 --link-delay=1ms').regions, [[1, 2], [3]]);
  assert.equal(timingOf('up --link-delay=1s'), [10_000, 100, 40_000]);
  assert.equal(timingOf('up --link-delay=1s --election-timeout=3s'), [3_000, 100, 40_000]);
  assert.is(requestOf('up --link-delay=1s').timeoutMs, 160_000);
  assert.is(requestOf('up --link-delay=1s --timeout=60s').timeoutMs, 60_000);
});

test('regions need a delay with a unit, distinct ids, and Raft nodes', () => {
  const refusals = {
    '--regions=1,2/3': /--regions requires --link-delay/,
    '--regions=1,2/2 --link-delay=1ms': /Node 2 is listed twice/,
    '--regions=1//2 --link-delay=1ms': /such as 1,2\/3,4,5/,
    '--link-delay=1': /with its unit/,
    '--link-delay=5001ms': /up to 5000ms/,
    '--engine=etcd --link-delay=1ms': /--link-delay applies to Raft/,
    '--engine=etcd --state-machine=bank.js --regions=1/2': /--regions applies to Raft/,
  };
  for (const [flags, message] of Object.entries(refusals))
    assert.throws(() => requestOf(`up ${flags}`), message, flags);
});

test.run();
