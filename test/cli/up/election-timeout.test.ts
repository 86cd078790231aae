/** `conclave up --election-timeout`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.js';
import { clusterOptions } from '../../../src/cli/up/start-nodes.js';
import type { NodesRequest } from '../../../src/cli/up/up-command.js';
import { resolveOptions } from '../../../src/cluster/options/options.js';

const test = suite('up --election-timeout');

/** The election timeout, the heartbeat interval and the deadline of calls. */
function timingOf(line: string): number[] {
  const parsed = parseCommandLine(line.split(' '), { stdout: () => undefined, columns: 80 });
  const request = JSON.parse(JSON.stringify(parsed)) as NodesRequest & { up?: NodesRequest };
  const wait = { timeoutMs: 1_000, signal: new AbortController().signal };
  const options = resolveOptions(clusterOptions(request.up ?? request, () => undefined, wait));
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

test.run();
