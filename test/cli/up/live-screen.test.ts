/** The screen of `conclave up`: its lines for a state, how frames are written, and which events are shown. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChangedRecord } from '../../../src/cli/output/event-lines.ts';
import { followEvents, type ShownEvent } from '../../../src/cli/up/live-events.ts';
import { programIn, screenLines, type LiveState, type ScreenSize } from '../../../src/cli/up/live-screen.ts';
import { blockPainter, openFullScreen } from '../../../src/cli/output/painters.ts';
import { coloursFor, type Screen } from '../../../src/cli/output/screen.ts';
import { textWidth } from '../../../src/cli/output/text-width.ts';
import { ClusterError } from '../../../src/index.ts';
import { cannedCounts } from '../../support/cli/canned-cluster.ts';
import type { ClusterEvent, ClusterStatus, NodeStatus, WatchedChange } from '../../../src/index.ts';

const test = suite('live screen');

const plain = coloursFor({ write: () => true }, { NO_COLOR: '1' });
const coloured = coloursFor({ write: () => true }, { FORCE_COLOR: '1' });

function node(id: number, changes: Partial<NodeStatus> = {}): NodeStatus {
  const indexes = { commitIndex: 130, appliedIndex: 129, firstLogIndex: 1, lastLogIndex: 131, snapshotIndex: 0 };
  return { id, role: 'follower', voter: true, paused: false, term: 2, leader: 1, ...indexes, ...changes };
}

const link = { state: 'connected', delivered: 1, dropped: 0, reconnects: 0 } as const;

function status(changes: Partial<ClusterStatus> = {}): ClusterStatus {
  return {
    leader: 1,
    term: 2,
    healthy: true,
    problems: [],
    reasons: [],
    metadata: { brokers: 6, topics: 12, partitions: 228, problems: [] },
    nodes: [node(1, { role: 'leader' }), node(2), node(3)],
    links: [
      { ...link, ends: [1, 2] },
      { ...link, ends: [1, 3] },
    ],
    ...changes,
  };
}

function ill(): ClusterStatus {
  return status({
    leader: null,
    healthy: false,
    problems: ['no leader', 'link 1-3 is cut'],
    nodes: [node(1, { role: 'stopped', stopReason: 'killed' }), node(2), node(3)],
    links: [
      { ...link, ends: [1, 2] },
      { ...link, ends: [1, 3], state: 'cut' },
    ],
    metadata: {
      brokers: 6,
      topics: 1,
      partitions: 228,
      problems: [
        { reason: 'fencedBrokers', count: 1, names: ['4'], detail: '1 broker is fenced: 4' },
        { reason: 'underReplicatedPartitions', count: 7, names: [], detail: '7 partitions are under-replicated: a' },
      ],
    },
  });
}

function live(changes: Partial<LiveState> = {}): LiveState {
  const url = 'http://127.0.0.1:7400';
  const figures = { upMs: 3_723_000, operationsPerSecond: 119.6, writesPending: 1 };
  return {
    url,
    program: 'npx conclave',
    status: status(),
    ...figures,
    brokers: [],
    groups: [],
    faults: [],
    events: [],
    ...changes,
  };
}

function linesAt(size: ScreenSize, changes: Partial<LiveState> = {}): string[] {
  return screenLines(live(changes), size, plain);
}

const EVENTS = Array.from({ length: 300 }, (_, number) => ({ at: 0, text: `event ${number}` }));

test('a healthy cluster names the faults of its requests', () => {
  const lines = linesAt({ columns: 80, rows: 24 }, { faults: ['Produce requests wait 5 ms'] });
  assert.ok(lines.includes('! fault: Produce requests wait 5 ms'), lines.join('\n'));
});

test('80x24: health, nodes, figures, events, and how to continue', () => {
  const lines = linesAt({ columns: 80, rows: 24 }, { events: EVENTS.slice(0, 2) });
  assert.equal(lines.slice(0, 11), [
    'healthy  leader 1  term 2  up 01:02:03',
    '',
    'NODE   ROLE       TERM   COMMIT   APPLIED   LAST LOG',
    '1      leader        2      130       129        131',
    '2      follower      2      130       129        131',
    '3      follower      2      130       129        131',
    '',
    'load        120 operations/s, 1 write pending',
    'brokers     6: 0 fenced',
    'partitions  228: 0 offline, 0 under-replicated; 12 topics',
    'links       2: 2 connected',
  ]);
  assert.match(lines[12] ?? '', /^\d\d:\d\d:\d\d {2}event 0$/);
  assert.equal(lines.slice(14), [
    ...Array.from({ length: 8 }, () => ''),
    'In another terminal: npx conclave status, npx conclave node kill leader',
    'http://127.0.0.1:7400  Ctrl-C stops it',
  ]);
});

const BROKERS: LiveState['brokers'] = [1, 2, 3].map((id) => ({
  broker: id,
  address: `127.0.0.1:${9091 + id}`,
  state: id === 3 ? 'killed' : 'running',
  counts: id === 3 ? null : cannedCounts,
}));
const GROUPS: LiveState['groups'] = Array.from({ length: 7 }, (_, lag) => ({
  groupId: `group-${lag}`,
  state: 'Stable',
  protocolType: 'consumer',
  members: 2,
  lag,
  waiting: lag === 0 ? 40 : 0,
}));

test('running brokers and the groups with the most lag have tables if there is room', () => {
  const known = { brokers: BROKERS, groups: GROUPS, events: EVENTS };
  const large = linesAt({ columns: 80, rows: 40 }, known);
  assert.equal(large.slice(7, 15), [
    'BROKER   ADDRESS          STATE     LEADS   IN/S   OUT/S',
    '1        127.0.0.1:9092   running       1    120     240',
    '2        127.0.0.1:9093   running       1    120     240',
    '3        127.0.0.1:9094   killed        -      -       -',
    '',
    'GROUP     STATE    PROTOCOL TYPE   MEMBERS   LAG   WAITING',
    'group-0   Stable   consumer              2     0        40',
    'group-6   Stable   consumer              2     6         0',
  ]);
  assert.is(large.filter((line) => line.startsWith('group-')).length, 5);
  assert.ok(large.includes('and 2 more: conclave group list'));
  const usual = linesAt({ columns: 80, rows: 22 }, known);
  for (const line of [
    'brokers     6: 0 fenced; messages 239/s in, 480/s out',
    'groups      7: lag 21, 40 waiting',
    '3        127.0.0.1:9094   killed        -      -       -',
  ]) {
    assert.ok(usual.includes(line), line);
  }
  assert.not.ok(usual.some((line) => line.startsWith('GROUP')));
  assert.match(usual.at(-2) ?? '', /event 299$/);
  const small = linesAt({ columns: 80, rows: 14 }, known);
  assert.not.ok(small.some((line) => line.startsWith('BROKER')));
  assert.match(small.at(-2) ?? '', /event 299$/);
});

test('problems are counted and listed in colour', () => {
  const lines = linesAt({ columns: 120, rows: 40 }, { status: ill(), operationsPerSecond: null });
  for (const line of [
    'unhealthy  no leader  term 2  up 01:02:03',
    'load        - operations/s, 1 write pending',
    'brokers     6: 1 fenced',
    'partitions  228: 0 offline, 7 under-replicated; 1 topic',
    'links       2: 1 connected',
    '! no leader',
    '! link 1-3 is cut',
    '! 1 broker is fenced: 4',
    '! 7 partitions are under-replicated: a',
  ]) {
    assert.ok(lines.includes(line), line);
  }
  const red = screenLines(live({ status: ill() }), { columns: 120, rows: 40 }, coloured);
  assert.ok(red.includes(coloured.red('! link 1-3 is cut')));
});

test('40x10: fewer columns and no blank lines, but still the newest event and how to quit', () => {
  const lines = linesAt({ columns: 40, rows: 10 }, { events: EVENTS });
  assert.is(lines[1], 'NODE   ROLE       COMMIT   APPLIED');
  assert.is(lines.length, 10);
  assert.match(lines[8] ?? '', /event 299$/);
  assert.is(lines[9], 'http://127.0.0.1:7400  Ctrl-C stops it');
});

test('at any size there are as many lines as rows, none is too wide, and problems come before figures', () => {
  for (const columns of [1, 7, 40, 80, 200]) {
    for (const rows of [1, 2, 5, 10, 17, 24, 60]) {
      const running = { brokers: BROKERS, groups: GROUPS, events: EVENTS };
      for (const state of [live({ events: EVENTS }), live({ status: ill(), ...running }), live(running)]) {
        const lines = screenLines(state, { columns, rows }, coloured);
        assert.is(lines.length, rows);
        assert.ok(
          lines.every((line) => textWidth(line) <= columns),
          `${columns}x${rows}`,
        );
      }
    }
  }
  assert.ok(linesAt({ columns: 80, rows: 8 }, { status: ill() }).includes('! link 1-3 is cut'));
});

test('a large screen is filled with events, the newest last', () => {
  const lines = linesAt({ columns: 80, rows: 60 }, { events: EVENTS });
  assert.match(lines[56] ?? '', /event 299$/);
  assert.match(lines[12] ?? '', /event 255$/);
});

test('the command names the address if it is not the default one', () => {
  const lines = linesAt({ columns: 120, rows: 24 }, { url: 'http://127.0.0.1:9' });
  assert.is(lines.at(-2), 'In another terminal: npx conclave node kill leader --url http://127.0.0.1:9');
});

function recorder(screen: Partial<Screen> = {}): Screen & { writes: string[] } {
  const writes: string[] = [];
  return { ...screen, write: (more: string) => writes.push(more), writes };
}

test('a frame is one write from the top left, without clearing first, and the end restores the terminal', () => {
  const screen = recorder({ isTTY: true });
  const fullScreen = openFullScreen(screen);
  fullScreen.draw(['a', 'b']);
  fullScreen.draw(['c']);
  fullScreen.close();
  fullScreen.close();
  fullScreen.draw(['late']);
  assert.equal(screen.writes, [
    '\u001b[?1049h\u001b[?25l\u001b[?7l\u001b[Ha\u001b[K\nb\u001b[K\u001b[J\u001b[?7h',
    '\u001b[?7l\u001b[Hc\u001b[K\u001b[J\u001b[?7h',
    '\u001b[?25h\u001b[?1049l',
  ]);
});

test('a hidden screen restores the terminal, and the next frame uses the screen again', () => {
  const screen = recorder({ isTTY: true });
  const fullScreen = openFullScreen(screen);
  fullScreen.leave();
  assert.equal(screen.writes, [], 'nothing to leave yet');
  fullScreen.draw(['a']);
  fullScreen.leave();
  fullScreen.draw(['a']);
  const [first, left, again] = screen.writes;
  assert.equal([left, again], ['\u001b[?25h\u001b[?1049l', first]);
  fullScreen.close();
  fullScreen.leave();
  assert.is(screen.writes.length, 4);
});

test('closing a screen that was never drawn prints nothing', () => {
  const screen = recorder({ isTTY: true });
  openFullScreen(screen).close();
  assert.equal(screen.writes, []);
});

test('a block moves up by its own height, and never reaches the last row', () => {
  const screen = recorder({ isTTY: true, rows: 4 });
  const draw = blockPainter(screen);
  draw(['a', 'b']);
  assert.not.match(screen.writes.join(''), /\u001b\[\d+A/);
  draw(['a', 'b', 'c', 'd', 'e']);
  assert.match(screen.writes.join(''), /\u001b\[2A/);
  assert.not.match(screen.writes.join(''), /d/);
  draw(['a']);
  assert.match(screen.writes.join(''), /\u001b\[3A/);
});

async function* given<Item>(items: readonly Item[], failure?: Error): AsyncGenerator<Item, undefined> {
  yield* items;
  await Promise.resolve();
  if (failure !== undefined) throw failure;
  return undefined;
}

interface Feeds {
  events?: readonly ClusterEvent[];
  changes?: readonly ChangedRecord[][];
  failure?: Error;
}

async function toldOf({ events = [], changes = [], failure }: Feeds): Promise<string[]> {
  const told: ShownEvent[] = [];
  const watched = changes.map((changed, position) => ({ index: position + 7, events: changed }) as WatchedChange);
  let failures = failure === undefined ? 0 : 1;
  const watch = (): AsyncIterableIterator<WatchedChange, undefined> =>
    given(watched, failures-- > 0 ? failure : undefined);
  const { signal } = new AbortController();
  await followEvents({ events: () => given(events) }, { watch }, signal, (event) => told.push(event));
  return told.map(({ kind, text }) => `${kind}: ${text}`);
}

test('leaders, nodes, faults and health have lines, connections have none', async () => {
  const events: ClusterEvent[] = [
    { at: 0, kind: 'leader', leader: 2, term: 3 },
    { at: 0, kind: 'node', node: 1, change: 'stopped', stopReason: 'killed' },
    { at: 0, kind: 'link', ends: [1, 2], change: 'disconnected', seenBy: 2 },
    { at: 0, kind: 'link', ends: [1, 2], change: 'cut', from: null },
  ];
  assert.equal(await toldOf({ events }), [
    'leader: node 2 leads term 3',
    'node: node 1 stopped, stopReason killed',
    'link: link 1-2 cut',
  ]);
});

const CREATED: ChangedRecord[] = [
  { kind: 'topic', key: 'orders', after: {} },
  { kind: 'partition', key: 'orders:0', after: {} },
];
const FENCED: ChangedRecord[] = [
  { kind: 'broker', key: '4', before: { status: 'alive' }, after: { status: 'unreachable' } },
];

test('topics and brokers have lines, their partitions have none', async () => {
  assert.equal(await toldOf({ changes: [CREATED, FENCED] }), [
    'metadata: #7 topic orders created',
    'metadata: #8 broker 4 changed: status alive → unreachable',
  ]);
});

test('a slow reader continues, and any other error ends it', async () => {
  const slow = new ClusterError('SlowConsumer', 'too slow');
  assert.is((await toldOf({ changes: [FENCED], failure: slow })).length, 2);
  try {
    await toldOf({ failure: new ClusterError('Stopped', 'it is') });
    assert.unreachable('went on');
  } catch (error) {
    assert.is((error as ClusterError).code, 'Stopped');
  }
});

test('the foot names npx only where that finds this package', () => {
  const footIn = (environment: NodeJS.ProcessEnv): string | undefined =>
    linesAt({ columns: 120, rows: 24 }, { program: programIn(environment) }).at(-2);
  assert.is(footIn({}), 'In another terminal: conclave status, conclave node kill leader');
  assert.match(footIn({ npm_command: 'exec' }) ?? '', ': npx conclave status');
  assert.match(footIn({ npm_command: 'start', npm_package_name: 'conclave' }) ?? '', ': npx conclave status');
});

test('with regions, the last column has that of each node', () => {
  const nodes = [node(1, { region: 2 }), node(2, { region: 1 })];
  const shown = (state: LiveState) => screenLines(state, { columns: 80, rows: 24 }, plain).join('\n');
  assert.match(shown(live({ status: status({ nodes }) })), /REGION\n1 .* 2\n2 .* 1\n/);
  assert.not.match(shown(live()), 'REGION');
});

test.run();
