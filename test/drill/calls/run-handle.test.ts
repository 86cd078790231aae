/** The cluster as one run of a drill sees it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { createRunHandle } from '../../../src/drill/calls/run-handle.ts';
import type { Cluster } from '../../../src/index.ts';
import { within } from '../../support/runtime/pause.ts';

test('after the run, no call of a handle settles, and lists stay plain data', async () => {
  const events: unknown[] = [];
  const cluster = { brokerLink: () => ({ cut: () => Promise.resolve('settled') }), recentEvents: () => events };
  const handle = createRunHandle(cluster as unknown as Cluster, () => true);
  assert.is(await within(handle.brokerLink(1, 2).cut(), 1, 'pending'), 'pending');
  assert.is(handle.recentEvents(), events);
});

test.run();
