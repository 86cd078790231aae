/** Several callers of a forced snapshot share one takeover. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Changes, deadlineIn } from '../../../src/consensus/client/waiting.ts';
import { Takeover } from '../../../src/etcd/takeover.ts';
import { codeOf } from '../../support/clusters.ts';

test('a takeover is cancelled only when its last caller has ended', async () => {
  let state = 'waiting';
  let cancelled = 0;
  const log = {
    within: () => ({ beginTakeover: () => undefined, takeover: () => state, status: () => ({ head: { index: 1 } }) }),
    cancelTakeover: async () => (cancelled += 1),
  };
  const store = { within: () => ({ appliedIndex: () => 1, resultDifference: () => null }) };
  const takeover = new Takeover(log as never, store as never, new Changes());
  const impatient = new AbortController();
  const first = takeover.force(deadlineIn(60_000, impatient.signal, 'the takeover'));
  const second = takeover.force(deadlineIn(60_000, null, 'the takeover'));
  impatient.abort();
  assert.is(await codeOf(first), 'Aborted');
  assert.is(cancelled, 0);
  state = 'done';
  await second;
  assert.is(cancelled, 1);
});

test.run();
