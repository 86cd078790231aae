/** What the console says of failures, cuts, transfers and idle links, without a browser. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { describeBridgedCuts } from '../../src/console/state/groups.ts';
import { placeLabels } from '../../src/console/state/link-labels.ts';
import { riskOfStopping, transferNote } from '../../src/console/state/node-text.ts';
import { skippedBy } from '../../src/console/state/open-transactions.ts';
import { mayHaveTakenEffect } from '../../src/console/state/outcome.ts';
import { initialState, withNews, type PageState } from '../../src/console/state/page-state.ts';
import { placeNodes, pointOn } from '../../src/console/state/ring.ts';
import type { DashboardNode, DashboardState } from '../../src/service/live/dashboard-state.ts';
import { dashboard, link, node } from './canned-dashboard.ts';

const test = suite('page: statements');

const withDashboard = (state: PageState, next: DashboardState): PageState =>
  withNews(state, { kind: 'picture', dashboard: next });

test('a refusal has no effect under any status, and other failures of the service may have one', () => {
  const cases = [
    ['/v1/nodes/2/transfer', 503, 'InvalidArgument', false],
    ['/v1/calls/add', 503, 'NotLeader', false],
    ['/v1/calls/add', 504, 'Timeout', false],
    ['/v1/calls/add', 504, 'OutcomeUnknown', true],
    ['/v1/calls/add', 502, 'HTTP 502', true],
    ['/v1/nodes', 504, 'Timeout', true],
  ] as const;
  for (const [path, status, code, expected] of cases)
    assert.is(mayHaveTakenEffect({ path, status, code }), expected, `${path} ${code}`);
  const refused = { path: '/v1/topics/a/messages', status: 504, details: { reason: 'notWritten' } };
  assert.is(mayHaveTakenEffect({ ...refused, code: 'OutcomeUnknown' }), false);
});

test('cuts that another node bridges are named as groups, or else one by one', () => {
  const nodes = [1, 2, 3, 4];
  assert.is(
    describeBridgedCuts(
      [
        [1, 2],
        [1, 3],
      ],
      nodes,
    ),
    'The groups 1 | 2, 3 are cut off from each other, but node 4 reaches them all.',
  );
  assert.match(
    describeBridgedCuts(
      [
        [1, 2],
        [3, 4],
      ],
      nodes,
    ),
    'these links are cut: 1–2, 3–4.',
  );
});

test('the note on a transfer ends with the move back, and with the process', () => {
  const hasNote = (changes: Partial<DashboardState>): boolean =>
    transferNote(dashboard({ preferredLeaders: [3], ...changes }), { to: 1, term: 2, startedAt: 0 }) !== null;
  assert.equal([{ term: 2 }, { term: 3 }, { term: 4 }, { startedAt: 1 }].map(hasNote), [true, true, false, false]);
});

test('only a sound node that runs can replace the one that is to be killed', () => {
  const riskWith = (second: DashboardNode): string | null =>
    riskOfStopping(dashboard({ soundNodes: [1, 2], nodes: [node(1), second, node(3), node(4), node(5)] }), 1);
  assert.is(riskWith(node(2)), null);
  for (const changes of [{ paused: true }, { role: 'stopped' }] as const)
    assert.match(riskWith(node(2, changes)) ?? '', 'the last sound node');
});

test('a reset skips held messages only if it moves forward over them', () => {
  const place = { topic: 'orders', partition: 0 };
  const skips = (previous: number | null, offset: number): boolean =>
    skippedBy([{ ...place, previous, offset }], [{ ...place, lastStable: 3 }]).length > 0;
  assert.equal([skips(null, 4), skips(3, 4), skips(5, 6)], [true, true, true]);
  assert.equal([skips(0, 3), skips(5, 5), skips(5, 4)], [false, false, false]);
});

test('an idle link keeps its rate between two heartbeats', () => {
  const states = Array.from({ length: 20 }, (_, step) =>
    dashboard({ at: 200 * step, links: [link(1, 2, { delivered: Math.floor(step / 4) })] }),
  );
  assert.is(states.reduce(withDashboard, initialState).traffic.get('1-2')?.deliveredPerSecond, 1);
});

test('a refused token removes what the earlier one has read', () => {
  const connection = { kind: 'tokenNeeded', problem: '' } as const;
  assert.is(withNews(withDashboard(initialState, dashboard()), { kind: 'connection', connection }).dashboard, null);
});

test('with nine nodes, no other link runs through the label of a delay between regions', () => {
  const nodes = [...placeNodes([1, 2, 3, 4, 5, 6, 7, 8, 9]).values()].map((place) => ({ ...place, role: '' }));
  const lines = nodes.flatMap((start, at) => nodes.slice(at + 1).map((end) => ({ start, end })));
  const wanted = lines.map((line) => ({ text: '70ms', line, isFault: false }));
  const labels = placeLabels(wanted, nodes, lines);
  assert.ok(labels.length > 0);
  for (const { line, x, y } of labels) {
    const others = lines.filter((other) => other !== line);
    const points = others.flatMap((other) => Array.from({ length: 201 }, (_, step) => pointOn(other, step / 200)));
    assert.not.ok(points.some((point) => Math.abs(point.x - x) < 12 && Math.abs(point.y - y) < 4));
  }
});

test.run();
