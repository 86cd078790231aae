/** The text that the command prints: tables, durations, colours, spinner. Fake screens, no cluster. */
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { describeError, exitCodeOf, remark, usageError } from '../../../src/cli/errors.ts';
import { describeStatus } from '../../../src/cli/output/event-lines.ts';
import { logWriter } from '../../../src/cli/output/log-lines.ts';
import { createProgress } from '../../../src/cli/output/progress.ts';
import { rackOf } from '../../../src/cli/up/provision.ts';
import { coloursFor, type Screen, screenOf } from '../../../src/cli/output/screen.ts';
import { formatBytes, formatDuration, formatTime, nodeTable, topicTable } from '../../../src/cli/output/tables.ts';
import { ClusterError, defaultTopicConfig } from '../../../src/index.ts';
import { printableJson } from '../../../src/base/text/printable.ts';
import type { ClusterStatus, NodeStatus, TopicInfo } from '../../../src/index.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('text');

const plain = coloursFor({ write: () => true }, { NO_COLOR: '1' });
const coloured = coloursFor({ write: () => true }, { FORCE_COLOR: '1' });

function recorder(screen: Partial<Screen> = {}): Screen & { text: () => string } {
  let text = '';
  return { ...screen, write: (more: string) => (text += more), text: () => text };
}

function node(id: number, changes: Partial<NodeStatus> = {}): NodeStatus {
  const indexes = { commitIndex: 130, appliedIndex: 129, firstLogIndex: 1, lastLogIndex: 131, snapshotIndex: 0 };
  return { id, role: 'follower', voter: true, paused: false, term: 2, leader: 1, ...indexes, ...changes };
}

function status(changes: Partial<ClusterStatus> = {}): ClusterStatus {
  const nodes = [node(1, { role: 'leader' }), node(2), node(3, { role: 'stopped', stopReason: 'killed' })];
  return { leader: 1, term: 2, healthy: true, problems: [], reasons: [], metadata: null, nodes, links: [], ...changes };
}

function topic(name: string, config: Partial<TopicInfo['config']> = {}): TopicInfo {
  const times = { createdAt: 0, modifiedAt: 0 };
  return { name, numPartitions: 12, replicationFactor: 3, config: { ...defaultTopicConfig(), ...config }, ...times };
}

test('the node table has one aligned line per node, without trailing blanks', () => {
  assert.is(
    nodeTable(status().nodes, plain),
    [
      'NODE   ROLE               TERM   COMMIT   APPLIED   LAST LOG',
      '1      leader                2      130       129        131',
      '2      follower              2      130       129        131',
      '3      stopped (killed)      2      130       129        131',
    ].join('\n'),
  );
});

test('a log line is unchanged in a file, and readable on a terminal', () => {
  const line =
    '{"level":40,"time":1000,"pid":7,"hostname":"h","actor":"raft-node","node":2,"term":3,"message":"late"}\n';
  const file = recorder();
  logWriter(file, plain)(line);
  assert.is(file.text(), line);
  const terminal = recorder({ isTTY: true });
  logWriter(terminal, plain)(line);
  assert.is(terminal.text(), '00:00:01.000 WARN  late actor="raft-node" node=2 term=3\n');
  const names = { 30: 'INFO ', 40: coloured.yellow('WARN '), 50: coloured.red('ERROR') };
  for (const [level, name] of Object.entries(names)) {
    const bright = recorder({ isTTY: true });
    logWriter(bright, coloured)(line.replace('40', level));
    assert.ok(bright.text().includes(` ${name} late`), 'warnings are yellow, errors red, the rest is as it is');
  }
});

test('the topic table shows settings that differ from the defaults by their Kafka names', () => {
  const extra = { 'cleanup.policy': 'compact' };
  const topics = [topic('a'), topic('long.name', { retentionMs: -1, segmentMs: 5, extra })];
  assert.is(
    topicTable(topics, plain),
    [
      'TOPIC       PARTITIONS   REPLICATION   MIN ISR   RETENTION   MAX BYTES   OTHER SETTINGS',
      'a                   12             3         1          7d   unlimited   -',
      'long.name           12             3         1   unlimited   unlimited   segment.ms=5 cleanup.policy=compact',
    ].join('\n'),
  );
});

test('durations and sizes are in the largest unit that divides them', () => {
  const durations = [-1, 0, 1, 1_500, 90_000, 3_600_000, 129_600_000, 604_800_000];
  assert.equal(durations.map(formatDuration), ['unlimited', '0ms', '1ms', '1500ms', '90s', '1h', '36h', '7d']);
  assert.equal([-1, 1_000, 1_024, 5_368_709_120].map(formatBytes), ['unlimited', '1000B', '1KiB', '5GiB']);
});

test('racks: brokers in pairs over three, then round again', () => {
  const racks = [1, 2, 3, 4, 5, 6, 7, 8, 9].map(rackOf);
  assert.equal(racks.join(' '), 'rack-1 rack-1 rack-2 rack-2 rack-3 rack-3 rack-1 rack-1 rack-2');
});

test('colour: NO_COLOR wins over FORCE_COLOR, which wins over the terminal', () => {
  const coloursOn = (screen: Screen, environment: NodeJS.ProcessEnv): boolean =>
    coloursFor(screen, environment).isColorSupported;
  const terminal = recorder({ isTTY: true });
  assert.is(coloursOn(terminal, {}), true);
  assert.is(coloursOn(terminal, { NO_COLOR: '1', FORCE_COLOR: '1' }), false);
  assert.is(coloursOn(terminal, { NO_COLOR: '' }), true, 'an empty NO_COLOR says nothing');
  assert.is(coloursOn(recorder(), {}), false);
  assert.is(coloursOn(recorder(), { FORCE_COLOR: '1' }), true);
  assert.is(coloursOn(terminal, { FORCE_COLOR: '0' }), false);
});

test('a terminal that cannot be drawn on gets plain output like a file: TERM=dumb, or no columns', () => {
  const drawnOn = (columns: number, TERM: string): unknown =>
    screenOf(recorder({ isTTY: true, columns }), { TERM }).isTTY;
  assert.equal([drawnOn(80, 'xterm'), drawnOn(80, 'dumb'), drawnOn(0, 'xterm')], [true, undefined, undefined]);
});

test('colours do not disturb the alignment', () => {
  const withoutCodes = nodeTable(status().nodes, coloured).replace(/\u001b\[\d+m/g, '');
  assert.is(withoutCodes, nodeTable(status().nodes, plain));
});

test('progress prints nothing except on a terminal, and still knows its step', () => {
  const screen = recorder();
  const progress = createProgress(screen, plain);
  progress.begin('Starting');
  assert.is(progress.step, 'Starting');
  progress.end('Started');
  progress.stop();
  assert.is(screen.text(), '');
});

test('progress on a terminal: a spinner, then the outcome in its place', () => {
  const screen = recorder({ isTTY: true });
  const progress = createProgress(screen, plain);
  progress.begin('Starting');
  assert.match(screen.text(), /Starting$/);
  progress.end('Started');
  assert.match(screen.text(), /\r\u001b\[2K✓ Started\n$/);
});

test('the spinner ignores fake timers, which the code of a drill may run to their end', async () => {
  const screen = recorder({ isTTY: true });
  const progress = createProgress(screen, plain);
  mock.timers.enable({ apis: ['setInterval', 'setTimeout'] });
  try {
    progress.begin('Drill');
    mock.timers.tick(1_000);
  } finally {
    mock.timers.reset();
  }
  const countFrames = (): number => screen.text().split('Drill').length - 1;
  assert.is(countFrames(), 1);
  await eventually(() => countFrames() > 2, 'further frames');
  progress.stop();
});

test('the status in one line', () => {
  assert.is(describeStatus(status()), 'node 1 leads term 2, healthy');
  const ill = status({ leader: null, healthy: false, problems: ['no leader', 'node 3 is stopped'] });
  assert.is(describeStatus(ill), 'no leader, unhealthy: no leader; node 3 is stopped');
});

test('an error is one line with its code, and its exit code', () => {
  assert.is(
    describeError(new ClusterError('NotEnoughBrokers', 'wants 7,\n  has 6')),
    'NotEnoughBrokers: wants 7, has 6',
  );
  assert.is(describeError(new TypeError('a\nb')), 'This is a bug in Conclave: a b');
  assert.match(
    describeError(new RangeError('Array buffer allocation failed')),
    /^The process is out of memory.*ulimit -v/,
  );
  assert.is(describeError('text'), 'This is a bug in Conclave: text');
  const denied = Object.assign(new Error('EACCES: permission denied'), { code: 'EACCES', syscall: 'open', path: 'x' });
  assert.is(describeError(denied), 'Cannot use x: this user lacks the permission.');
  assert.equal([usageError('x'), new ClusterError('NoLeader', 'x'), new Error('x')].map(exitCodeOf), [2, 1, 1]);
});

/** Clears the screen in two ways, reverses the reading direction, and breaks the line in three ways. */
const HOSTILE = 'a\u001b[2J\u009b2J\u202eb\rc\nd\u2028e';
const CONTROLS = /[\p{Cc}\p{Cf}\u2028\u2029]/u;

test('text from users reaches the terminal without control characters', () => {
  const shown = 'a\\u{1b}[2J\\u{9b}2J\\u{202e}b\\u{d}c d\\u{2028}e';
  for (const error of [new Error(HOSTILE), new ClusterError('NoLeader', HOSTILE), usageError(HOSTILE), HOSTILE]) {
    assert.ok(describeError(error).endsWith(shown), describeError(error));
  }
  const screen = recorder({ isTTY: true });
  remark(screen, HOSTILE);
  assert.is(screen.text(), `conclave: ${shown}\n`);
  const progress = createProgress(screen, plain);
  progress.begin(HOSTILE);
  progress.end(HOSTILE);
  logWriter(screen, plain)(JSON.stringify({ level: 30, time: 0, message: HOSTILE, [HOSTILE]: HOSTILE }));
  assert.not.match(screen.text().replaceAll('\r\u001b[2K', '').replaceAll('\n', ''), CONTROLS);
});

test('JSON has no control characters either, and keeps its value', () => {
  const value = { [HOSTILE]: [HOSTILE, '\u{e0001}', 1, null] };
  assert.not.match(printableJson(value), CONTROLS);
  assert.equal(JSON.parse(printableJson(value)), value);
});

test('a time that no calendar date can hold is shown as a number', () => {
  assert.is(formatTime(1_767_323_045_000), '2026-01-02T03:04:05.000Z');
  assert.is(formatTime(Number.MAX_SAFE_INTEGER), '9007199254740991ms');
});

test.run();
