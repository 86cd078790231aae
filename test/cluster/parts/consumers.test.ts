/** Which members a wait still expects to join their group. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Consumers } from '../../../src/cluster/waits/consumers.js';

test('a member that has learned of its eviction is expected for 15 s, and one after a reset only briefly', () => {
  const isExpected = (state: 'evicted' | 'refused', unixMs: number): boolean => {
    const memberships = [{ groupId: 'billing', memberId: 'one', clientId: 'shop', state, at: 0 }];
    const activity = { connections: [{ memberships }], fetchedAt: [] } as never;
    return (
      new Consumers({ unixMs, groups: [], activity, disconnected: [], hasClient: () => true }).findUnsettled().size > 0
    );
  };
  const found = [isExpected('evicted', 14_000), isExpected('evicted', 15_000), isExpected('refused', 2_000)];
  assert.equal(found, [true, false, false]);
});

test.run();
