/** The default timeout of a wait follows the time that its test has left. `scenarios.cjs` shows that in the runners. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { WaitLimit } from '../../../src/launchers/node/client/wait-limit.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('the limit of waits');

test("only a test's own function uses up its time, and the test with the most time counts", async () => {
  const limit = new WaitLimit();
  const short = {};
  const endless = {};
  limit.beginTest(short, 20);
  assert.is(limit.longestMs, 16);
  limit.beginBody(short);
  await eventually(() => limit.longestMs === 1, 'the end of the time');
  limit.beginTest(endless, 0);
  assert.is(limit.longestMs, Infinity);
  limit.endTest(endless);
  limit.endBody(short);
  assert.is(limit.longestMs, 16);
  limit.endTest(short);
  assert.is(limit.longestMs, Infinity);
});

test.run();
