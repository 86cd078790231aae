/** Compares the list of members with a plain array, across several chunks. Earlier lists must not change. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupMember } from '../../../src/metadata/groups/group-member.ts';
import { MemberList } from '../../../src/metadata/groups/member-list.ts';

const test = suite('member list');

const IDS = 400;

const anyMember = fc.record({
  memberId: fc.nat(IDS).map(String),
  ready: fc.boolean(),
  rebalanceTimeoutMs: fc.integer({ min: 1, max: 3 }),
  protocols: fc.subarray(['a', 'b', 'c'], { minLength: 1 }),
});
type DrawnMember = typeof anyMember extends fc.Arbitrary<infer Drawn> ? Drawn : never;

const anyStep = fc.oneof(
  { weight: 3, arbitrary: fc.record({ put: anyMember }) },
  fc.record({ remove: fc.uniqueArray(fc.nat(IDS).map(String), { maxLength: IDS }) }),
  fc.record({ replace: fc.nat(IDS).map(String) }),
);

function memberOf({ protocols, ...drawn }: DrawnMember): GroupMember {
  const named = protocols.map((name) => ({ name, metadata: '' }));
  return { ...drawn, instanceId: `i${drawn.memberId}`, sessionTimeoutMs: 10, protocols: named, assignment: '' };
}

function check(list: MemberList, expected: readonly GroupMember[]): void {
  assert.equal([...list], expected);
  assert.is(list.length, expected.length);
  assert.is(list.unready, expected.filter(({ ready }) => !ready).length);
  assert.is(list.rebalanceTimeoutMs, Math.max(0, ...expected.map(({ rebalanceTimeoutMs }) => rebalanceTimeoutMs)));
  for (const protocol of ['a', 'b', 'c']) {
    const knowing = expected.filter(({ protocols }) => protocols.some(({ name }) => name === protocol));
    assert.is(list.allKnow(protocol), knowing.length === expected.length);
  }
  for (let id = 0; id <= IDS; id += 7) {
    const member = expected.find(({ memberId }) => memberId === String(id));
    assert.equal(list.find(String(id)), member);
    if (member !== undefined) assert.equal(list.findInstance(member.instanceId ?? ''), member);
  }
}

test('it contains the same members as an array would, and so does each earlier list', async () => {
  await fc.assert(
    fc.property(fc.nat(IDS), fc.array(anyStep, { maxLength: 30 }), (count, steps) => {
      const times = { ready: true, rebalanceTimeoutMs: 2 };
      let members = Array.from({ length: count }, (_, id) =>
        memberOf({ memberId: String(id), ...times, protocols: ['a'] }),
      );
      let list = MemberList.of(members);
      const earlier = [{ list, members }];
      for (const step of steps) {
        if ('put' in step) {
          const member = memberOf(step.put);
          const place = members.findIndex(({ memberId }) => memberId === member.memberId);
          members = place === -1 ? [...members, member] : members.with(place, member);
          list = list.with(member);
        } else if ('remove' in step) {
          members = members.filter(({ memberId }) => !step.remove.includes(memberId));
          list = list.without(step.remove);
        } else {
          const place = members.findIndex(({ memberId }) => memberId === step.replace);
          const known = members[place];
          if (known === undefined) continue;
          const member = { ...known, memberId: `new ${earlier.length}` };
          members = members.with(place, member);
          list = list.with(member, step.replace);
        }
        earlier.push({ list, members });
      }
      check(list, members);
      for (const each of earlier) {
        const { gone, changed } = list.changesSince(each.list);
        const ids = new Set(members.map(({ memberId }) => memberId));
        const left = each.members.map(({ memberId }) => memberId).filter((id) => !ids.has(id));
        assert.equal(gone.sort(), left.sort());
        const unseen = members.filter((member) => !each.members.includes(member));
        for (const member of unseen) assert.ok(changed.includes(member));
        check(each.list, each.members);
      }
    }),
    { numRuns: 50, seed: 1 },
  );
});

test.run();
