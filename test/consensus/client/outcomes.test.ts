/** The errors that join several causes stay short. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { adviseOnMajority } from '../../../src/base/errors/advice.ts';
import { describeStall } from '../../../src/cluster/stalled-machine.ts';
import type { TimedCall } from '../../../src/consensus/client/call.ts';
import type { Overload } from '../../../src/consensus/client/load-gate.ts';
import { endedByDivergence, outcomeUnknown, withTimeoutCauses } from '../../../src/consensus/client/outcomes.ts';
import { OverloadReport } from '../../../src/consensus/client/overload-report.ts';
import type { Write } from '../../../src/consensus/client/write.ts';
import { describeDivergedProcess } from '../../../src/consensus/state-machine/divergence-advice.ts';
import { assertShort } from '../../support/short-errors.ts';

const test = suite('outcomes');
const write = { options: { requestId: 'order-7' } } as unknown as Write;
const call = { calledAtMs: 100, deadline: 400, method: 'work(ms)' } as TimedCall;
const causes = { call, stall: null, lostMajority: null, overload: null };

test('a write that has timed out behind a slow command names the stall, the overload and the retry', () => {
  const report = new OverloadReport({ clock: { now: () => 0 }, backlogOf: () => 1, warn: () => undefined });
  const { message } = withTimeoutCauses(outcomeUnknown(write, 'Timeout'), {
    ...causes,
    stall: describeStall({ method: 'apply', index: 4 }),
    overload: report.add({ kind: 'command', callMs: 320 } as Overload, 'Timeout'),
  });
  assert.match(message, /has not returned.*details\.requestId\. The timeout of work\(\) was 300 ms\..*overloaded/);
  assertShort(message);
});

test('a timeout of an unnamed call has only its duration', () => {
  const { message } = withTimeoutCauses(outcomeUnknown(write, 'Timeout'), {
    ...causes,
    call: { ...call, method: undefined },
    lostMajority: { message: adviseOnMajority(['stopped']) },
  });
  assert.match(message, /requestId\. The timeout was 300 ms\. Bring it back with restart\(\)\.$/);
});

test('a sent write that a divergence ends stays unknown, and its next step is the retry', () => {
  const divergence = describeDivergedProcess({ kind: 'entry', index: 4, command: 'add' });
  const { code, message, details } = endedByDivergence(outcomeUnknown(write, 'Stopped'), divergence);
  assert.equal([code, details['requestId']], ['OutcomeUnknown', 'order-7']);
  assert.match(
    message,
    /^This process has diverged.*"add".*\. The write was sent.*Retry it with the request id in details\.requestId\.$/,
  );
  assertShort(message);
});

test.run();
