/** How the live page changes its state with each event, without a browser. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { ClusterEvent, DirectionReport } from '../../src/index.ts';
import { eventLine, MAX_LINES } from '../../src/console/state/event-line.ts';
import { STEPS } from '../../src/console/state/history.ts';
import { initialState, withNews, type PageState } from '../../src/console/state/page-state.ts';
import { sampleMessages } from '../../src/console/state/traffic.ts';
import type { DashboardState } from '../../src/service/live/dashboard-state.ts';
import { direction, node, dashboard } from './canned-dashboard.ts';

const test = suite('state of the live page');

const seen = (...dashboards: DashboardState[]): PageState =>
  dashboards.reduce((state, next) => withNews(state, { kind: 'picture', dashboard: next }), initialState);

/** A picture with one link, whose first direction has these counts. */
function withLink(at: number, changes: Partial<DirectionReport>): DashboardState {
  const directions = [direction(1, 2, changes), direction(2, 1)];
  return dashboard({ at, links: [{ ends: [1, 2], state: 'connected', reconnects: 0, directions }] });
}

const kinds = (changes: Partial<DirectionReport['kinds']>): DirectionReport['kinds'] => ({
  ...direction(1, 2).kinds,
  ...changes,
});

test('rates are those between two pictures', () => {
  const first = withLink(1_000, { delivered: 50, dropped: 1, kinds: kinds({ appendEntries: 50 }) });
  const later = withLink(1_200, { delivered: 90, dropped: 3, kinds: kinds({ appendEntries: 80, heartbeat: 10 }) });
  const state = seen(first, later);
  const { deliveredPerSecond, droppedPerSecond, counts } = must(state.traffic.get('1-2'), 'traffic');
  assert.is(deliveredPerSecond, 200);
  assert.is(droppedPerSecond, 10);
  assert.equal(
    [...counts],
    [
      ['append', 30],
      ['heartbeat', 10],
      ['lost', 2],
    ],
  );
  assert.is(must(state.traffic.get('2-1'), 'the other direction').deliveredPerSecond, 0);
});

test('nothing is drawn for the first picture, whose duration is unknown', () => {
  const state = seen(withLink(1_000, { delivered: 50, kinds: kinds({ appendEntries: 50 }) }));
  assert.is(must(state.traffic.get('1-2'), 'traffic').deliveredPerSecond, 0);
  assert.equal(state.drawn, []);
});

test('only counted messages are drawn, and rare ones first', () => {
  const first = withLink(1_000, {});
  const later = withLink(1_100, {
    delivered: 1_002,
    kinds: kinds({ appendEntries: 900, heartbeat: 100, requestVote: 1, timeoutNow: 1 }),
  });
  const { traffic, drawn } = seen(first, later);
  assert.equal(
    drawn.map(({ from, to, shape }) => `${from}>${to} ${shape}`),
    ['1>2 transfer', '1>2 vote', '1>2 append'],
  );
  const more = sampleMessages(traffic.values(), 10);
  assert.is(more.length, 10, 'as many as are allowed');
  assert.is(more.filter(({ shape }) => shape === 'vote').length, 1, 'one message is one mark');
  const appends = more.filter(({ shape }) => shape === 'append');
  assert.is(
    appends.reduce((sum, { messages }) => sum + messages, 0),
    900,
    'together they stand for all that were counted',
  );
});

test('the restarted counters of a link are compared with 0', () => {
  const first = withLink(1_000, { delivered: 500, kinds: kinds({ appendEntries: 500 }) });
  const later = withLink(1_100, { delivered: 5, kinds: kinds({ appendEntries: 5 }) });
  const { counts, deliveredPerSecond } = must(seen(first, later).traffic.get('1-2'), 'traffic');
  assert.is(deliveredPerSecond, 50);
  assert.equal([...counts], [['append', 5]]);
});

const at = (ms: number, commitIndex: number, changes: Partial<DashboardState['client']> = {}): DashboardState =>
  dashboard({ at: ms, nodes: [node(1, { commitIndex })], client: { ...dashboard().client, ...changes } });

test('the charts have a step for each half second, of a minute at most', () => {
  const state = seen(at(0, 0), at(250, 100), at(500, 200), at(600, 900));
  assert.is(state.history.steps.length, 1);
  const [step] = state.history.steps;
  assert.is(step?.commits, 400);
  assert.is(step?.writeMs, null, 'no write was answered');
  const many = seen(...Array.from({ length: 300 }, (_, place) => at(place * 500, place)));
  assert.is(many.history.steps.length, STEPS);
});

test('the latency shown is the middle of the medians, and the worst of the tails', () => {
  const latency = (p50Ms: number, p99Ms: number): Partial<DashboardState['client']> => ({
    writeLatency: { p50Ms, p99Ms },
  });
  const dashboards = [at(0, 0), at(100, 1, latency(1, 9)), at(300, 2, latency(3, 30)), at(500, 3, latency(2, 4))];
  assert.equal(seen(...dashboards).history.steps[0]?.writeMs, { p50Ms: 2, p99Ms: 30 });
});

test('after the state was lost or the service restarted, counting starts again', () => {
  const lost = seen(at(0, 1_000), at(500, 2_000), at(1_000, 5), at(1_500, 15));
  assert.equal(
    lost.history.steps.map(({ commits }) => commits),
    [2_000, 20],
  );
  const restarted = seen({ ...at(0, 10), upMs: 60_000 }, { ...at(900, 10), upMs: 5 });
  assert.equal(restarted.history.steps, []);
  assert.is(restarted.dashboard?.upMs, 5);
});

test('a repeated picture changes nothing', () => {
  const state = seen(at(1_000, 5));
  assert.is(withNews(state, { kind: 'picture', dashboard: at(1_000, 5) }), state);
});

test('events are shown in words, newest first, in limited number', () => {
  const events: ClusterEvent[] = [
    { at: 1, kind: 'leader', leader: 2, term: 7 },
    { at: 2, kind: 'leader', leader: null, term: null },
    { at: 3, kind: 'node', node: 3, change: 'stopped', stopReason: 'killed' },
    { at: 4, kind: 'link', ends: [1, 2], change: 'cut', from: 1 },
    {
      at: 5,
      kind: 'health',
      healthy: false,
      reasons: [{ reason: 'stoppedNodes', count: 1, names: ['3'], detail: '' }],
    },
    { at: 6, kind: 'membership', voters: [1, 2].map((id) => ({ id, incarnation: 'c0ffee' })), learners: [] },
  ];
  const tell = (state: PageState, event: ClusterEvent): PageState => withNews(state, { kind: 'event', event });
  assert.equal(
    events.reduce(tell, initialState).events.map(({ text, tone }) => `${tone}: ${text}`),
    [
      'plain: voters 1, 2; learners none',
      'bad: 1 node is stopped: 3',
      'bad: link 1–2 cut, from 1',
      'bad: node 3 stopped (killed)',
      'bad: no leader',
      'good: node 2 leads in term 7',
    ],
  );
  const many = Array.from({ length: 2 * MAX_LINES }, (): ClusterEvent => ({
    at: 1,
    kind: 'leader',
    leader: 1,
    term: 1,
  }));
  assert.is(many.reduce(tell, initialState).events.length, MAX_LINES);
  const bothWays = eventLine(1, { at: 1, kind: 'link', ends: [1, 2], change: 'cut', from: null });
  assert.is(bothWays.text, 'link 1–2 cut');
});

test('lost messages stay visible, and are not drawn as if they arrived', () => {
  const state = seen(withLink(1_000, {}), withLink(1_100, { kinds: kinds({ heartbeat: 3 }) }));
  assert.is(state.drawn.length, 3);
  const lost = withNews(state, { kind: 'connection', connection: { kind: 'lost', why: 'gone' } });
  assert.equal(lost.drawn, []);
  assert.is(lost.dashboard, state.dashboard);
});

test('the history joins the events of the stream in order, and none appears twice', () => {
  const leads = (term: number): ClusterEvent => ({ at: term, kind: 'leader', leader: 1, term });
  const live = withNews(initialState, { kind: 'event', event: leads(2) });
  const withHistory = withNews(live, { kind: 'history', events: [1, 2, 3].map(leads) });
  const { events } = withNews(withHistory, { kind: 'event', event: leads(3) });
  assert.equal(
    events.map(({ at }) => at),
    [3, 2, 1],
  );
  assert.is(new Set(events.map(({ number }) => number)).size, 3);
});

test("the list of events leaves out the links' handshakes, in the history and in the stream", () => {
  const events = ['connected', 'cut', 'disconnected'].map((change, at): ClusterEvent => ({
    at,
    kind: 'link',
    ends: [1, 2],
    change,
  }));
  const streamed = events.reduce((state, event) => withNews(state, { kind: 'event', event }), initialState);
  for (const state of [streamed, withNews(initialState, { kind: 'history', events })])
    assert.equal(
      state.events.map(({ text }) => text),
      ['link 1–2 cut'],
    );
});

test.run();
