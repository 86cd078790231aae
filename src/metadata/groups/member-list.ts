/**
 * The members of a group as an immutable list in the order in which they joined. Changing one member creates another
 * list, at a cost that hardly grows with their number. This matters because a group changes as often as it has members.
 */
import type { GroupMember } from './group-member.ts';
import { frozen, update, type Draft } from '../update.ts';

/** The number of members that are copied together when one of them changes. */
const MEMBERS_PER_CHUNK = 128;

/** Null for a member that has left. */
type Chunk = readonly (GroupMember | null)[];

/** The members' positions, and counts of the members that share a property. */
interface MemberIndex {
  readonly slots: Map<string, number>;
  readonly instances: Map<string, number>;
  readonly byProtocol: Map<string, number>;
  readonly byRebalanceTimeout: Map<number, number>;
}

export class MemberList implements Iterable<GroupMember> {
  readonly length: number;
  /** The number of members that are not `ready`. */
  readonly unready: number;
  readonly #chunks: readonly Chunk[];
  /** The number of positions in use, including those of members that have left. */
  readonly #end: number;
  /** A list passes its index on to the next one. If it is needed again, it is rebuilt. */
  #index: MemberIndex | null;

  private constructor(
    chunks: readonly Chunk[],
    counts: { readonly length: number; readonly unready: number; readonly end: number },
    index: MemberIndex | null,
  ) {
    this.#chunks = chunks;
    this.length = counts.length;
    this.unready = counts.unready;
    this.#end = counts.end;
    this.#index = index;
  }

  /** The ids must be distinct. */
  static of(members: readonly GroupMember[]): MemberList {
    const chunks: GroupMember[][] = [];
    for (let from = 0; from < members.length; from += MEMBERS_PER_CHUNK) {
      chunks.push(members.slice(from, from + MEMBERS_PER_CHUNK).map(frozen));
    }
    const unready = members.reduce((count, { ready }) => count + (ready ? 0 : 1), 0);
    return new MemberList(chunks, { length: members.length, unready, end: members.length }, null);
  }

  *[Symbol.iterator](): Generator<GroupMember, void, void> {
    for (const chunk of this.#chunks) for (const member of chunk) if (member !== null) yield member;
  }

  find(memberId: string): GroupMember | undefined {
    return this.#at(this.#indexed().slots.get(memberId));
  }

  findInstance(instanceId: string): GroupMember | undefined {
    return this.#at(this.#indexed().instances.get(instanceId));
  }

  allKnow(protocol: string): boolean {
    return (this.#indexed().byProtocol.get(protocol) ?? 0) === this.length;
  }

  /** The longest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const timeoutMs of this.#indexed().byRebalanceTimeout.keys()) longest = Math.max(longest, timeoutMs);
    return longest;
  }

  /** Replaces the member with the id `replacedId`, or adds the member at the end if there is none. */
  with(member: GroupMember, replacedId = member.memberId): MemberList {
    const index = this.#indexed().slots.get(replacedId);
    return this.#changed([[index ?? this.#end, frozen(member)]]);
  }

  without(memberIds: Iterable<string>): MemberList {
    const { slots } = this.#indexed();
    const left = [...new Set(memberIds)].flatMap((memberId) => slots.get(memberId) ?? []);
    const next = this.#changed(left.map((index) => [index, null]));
    // Empty positions are removed once they outnumber the members.
    return next.#end > 2 * next.length + MEMBERS_PER_CHUNK ? MemberList.of([...next]) : next;
  }

  /** Updates every member. The recipe gets a draft, and the member as it was, which is faster to read. */
  updateEach(recipe: (draft: Draft<GroupMember>, member: GroupMember) => void): MemberList {
    return MemberList.of(Array.from(this, (member) => update(member, (draft) => recipe(draft, member))));
  }

  /** The same members, none of which is `ready`. */
  allUnready(): MemberList {
    return MemberList.of(Array.from(this, (member) => withReady(member, false)));
  }

  /** Compares with an earlier list of the same group: returns the removed ids, and the new or changed members. */
  changesSince(before: MemberList): { readonly gone: string[]; readonly changed: GroupMember[] } {
    const gone: string[] = [];
    const changed: GroupMember[] = [];
    for (let position = 0; position < Math.max(this.#chunks.length, before.#chunks.length); position += 1) {
      const chunk = this.#chunks[position] ?? [];
      const known = before.#chunks[position] ?? [];
      if (chunk === known) continue;
      for (let index = 0; index < Math.max(chunk.length, known.length); index += 1) {
        const member = chunk[index] ?? null;
        const former = known[index] ?? null;
        if (member === former) continue;
        if (member !== null) changed.push(member);
        if (former !== null && this.find(former.memberId) === undefined) gone.push(former.memberId);
      }
    }
    return { gone, changed };
  }

  #at(index: number | undefined): GroupMember | undefined {
    if (index === undefined) return undefined;
    return this.#chunks[Math.floor(index / MEMBERS_PER_CHUNK)]?.[index % MEMBERS_PER_CHUNK] ?? undefined;
  }

  #changed(changes: readonly (readonly [slot: number, member: GroupMember | null])[]): MemberList {
    const index = this.#indexed();
    this.#index = null;
    const chunks = [...this.#chunks];
    const copies = new Map<number, (GroupMember | null)[]>();
    let { length, unready } = this;
    let end = this.#end;
    for (const [slot, after] of changes) {
      const position = Math.floor(slot / MEMBERS_PER_CHUNK);
      const copy = copies.getOrInsertComputed(position, () => [...(chunks[position] ?? [])]);
      chunks[position] = copy;
      const before = copy[slot % MEMBERS_PER_CHUNK] ?? null;
      copy[slot % MEMBERS_PER_CHUNK] = after;
      if (before !== null) {
        length -= 1;
        if (!before.ready) unready -= 1;
        removeFrom(index, before);
      }
      if (after !== null) {
        length += 1;
        if (!after.ready) unready += 1;
        addTo(index, after, slot);
      }
      end = Math.max(end, slot + 1);
    }
    return new MemberList(chunks, { length, unready, end }, index);
  }

  #indexed(): MemberIndex {
    if (this.#index !== null) return this.#index;
    const index: MemberIndex = {
      slots: new Map(),
      instances: new Map(),
      byProtocol: new Map(),
      byRebalanceTimeout: new Map(),
    };
    this.#chunks.forEach((chunk, position) => {
      chunk.forEach((member, slot) => {
        if (member !== null) addTo(index, member, position * MEMBERS_PER_CHUNK + slot);
      });
    });
    this.#index = index;
    return index;
  }
}

export function withReady(member: GroupMember, ready: boolean): GroupMember {
  if (member.ready === ready) return member;
  return update(member, (draft) => {
    draft.ready = ready;
  });
}

function addTo(index: MemberIndex, member: GroupMember, position: number): void {
  index.slots.set(member.memberId, position);
  if (member.instanceId !== undefined) index.instances.set(member.instanceId, position);
  countIn(index, member, 1);
}

function removeFrom(index: MemberIndex, member: GroupMember): void {
  index.slots.delete(member.memberId);
  if (member.instanceId !== undefined) index.instances.delete(member.instanceId);
  countIn(index, member, -1);
}

function countIn({ byProtocol, byRebalanceTimeout }: MemberIndex, member: GroupMember, change: 1 | -1): void {
  for (const { name } of member.protocols) addCount(byProtocol, name, change);
  addCount(byRebalanceTimeout, member.rebalanceTimeoutMs, change);
}

function addCount<Key>(counts: Map<Key, number>, key: Key, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
