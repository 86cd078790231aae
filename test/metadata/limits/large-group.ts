/** Groups that would take long to join one by one: one member joins, and a snapshot adds the others. */
import { must } from '../../../src/base/errors/assert.ts';
import type { GroupMember } from '../../../src/metadata/groups/group-member.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { canonicalJson, joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { encodeJson } from '../metadata-tester.ts';
import { createNewestMachine } from '../newest-machine.ts';

/** `change` makes each member from the one that joined. */
export function machineWithGroup(
  joining: object,
  count: number,
  change: (member: GroupMember, place: number) => GroupMember,
): MetadataMachine {
  const machine = createNewestMachine();
  machine.begin();
  machine.apply(encodeJson({ type: 'join_group', data: joining, timestamp: 1 }), { index: 1 });
  machine.end();
  const [[groupId, dumped] = []] = Object.entries(machine.dump().groups ?? {});
  const { offsets: _, ...group } = must(dumped, 'the group that was joined');
  const [member] = group.members;
  const members = Array.from({ length: count }, (_each, place) => change(must(member, 'the member'), place));
  const record = { ...group, members, leader: members[0]?.memberId };
  const text = Buffer.from(joinBytes(machine.capture().serialize())).toString();
  const lines = text.split('\n').map((line) => {
    const key = `${JSON.stringify(groupId)}:`;
    return line.startsWith(key) ? `${key}${canonicalJson(record)}` : line;
  });
  machine.restore(Buffer.from(lines.join('\n')));
  return machine;
}
