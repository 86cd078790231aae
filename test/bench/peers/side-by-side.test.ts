/** The figures made of runs of Conclave and of a peer. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runClosedLoop } from '../../../bench/load/closed-loop.ts';
import { detailText, isMet } from '../../../bench/report/figure.ts';
import { compareRates, type Run } from '../../../bench/peers/side-by-side.ts';

const test = suite('side by side');
const anyRun = await runClosedLoop(1, 1, () => Promise.resolve());

function runsAt(rates: readonly number[], cpu: Pick<Run, 'cpuUs' | 'serversCpuUs'>): Run[] {
  return rates.map((operationsPerSecond) => ({ ...anyRun, ...cpu, operationsPerSecond }));
}

const comparison = {
  work: 'puts',
  peer: 'etcd',
  ofPeer: runsAt([100, 900, 200], { cpuUs: 30, serversCpuUs: 10 }),
  ofConclave: runsAt([1000, 1, 2000], { cpuUs: 10, serversCpuUs: null }),
};

test('rates are medians, and the ratio, taken round by round, is compared with the goal', () => {
  const [ofPeer, ofConclave, ratio] = compareRates({ ...comparison, timesAtLeast: 11 });
  assert.ok(ratio);
  assert.is(ofPeer?.value, 200);
  assert.is(ofConclave?.value, 1000);
  assert.equal(ratio.repeats, [10, 1 / 900, 10]);
  assert.is(ratio.value, 10);
  assert.equal(ratio.goal, { atLeast: 11 });
  assert.not.ok(isMet(ratio));
  assert.is(compareRates(comparison)[2]?.goal, undefined);
});

test('the CPU time of a peer is that of client and servers', () => {
  const [ofPeer, ofConclave, ratio] = compareRates(comparison);
  assert.is(ofPeer?.note, 'CPU 30 µs; that is the client, 0.6 % of a core; the servers 10 µs more');
  assert.is(ofConclave?.note, 'CPU 10 µs');
  assert.is(ratio?.note, 'an operation there costs 4 x the CPU time');
});

test('a rate that was not yet level says so', () => {
  const ofPeer = comparison.ofPeer.map((run) => ({ ...run, isLevel: false }));
  const [cold = '', warm = ''] = compareRates({ ...comparison, ofPeer }).map(detailText);
  assert.match(cold, 'not yet level');
  assert.not.match(warm, 'not yet level');
});

test.run();
