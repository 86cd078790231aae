/** Which members a wait still expects to join their group. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Consumers } from '../../../../src/cluster/kafka/waits/consumers.ts';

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

test('each new join stands for one evicted member with its client id', () => {
  const shop = { groupId: 'billing', clientId: 'shop' };
  const isExpected = (evictedIds: string[], newJoin: { at: number; replaces: string | null }): boolean => {
    const memberships = [
      ...evictedIds.map((memberId) => ({ ...shop, memberId, state: 'evicted', at: 10 })),
      { ...shop, memberId: 'new', state: 'accepted', at: 30, newJoin },
    ];
    const activity = { connections: [{ memberships }], fetchedAt: [] } as never;
    const groups = [{ groupId: 'billing', state: 'Stable', members: [{ memberId: 'new' }] }] as never;
    return (
      new Consumers({ unixMs: 40, groups, activity, disconnected: [], hasClient: () => true }).findReturning().size > 0
    );
  };
  assert.not(isExpected(['one'], { at: 20, replaces: null }));
  assert.not(isExpected(['one'], { at: 5, replaces: 'one' }));
  assert.ok(isExpected(['one'], { at: 5, replaces: null }), 'an older member');
  assert.ok(isExpected(['one'], { at: 20, replaces: 'two' }), 'the successor of another member');
  assert.ok(isExpected(['one', 'two'], { at: 20, replaces: null }));
});

test.run();
