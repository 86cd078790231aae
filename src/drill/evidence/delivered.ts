/** The account of what each reader got from each topic: messages that it never got, and those that it got again. */
import { counted } from '../../text/words.js';
import { sum } from '../recording.js';
import { append, depthsOf, keyOf, type Account, type Delivery } from './account.js';
import type { Balance } from './balance.js';
import { capital, nameOf, usualOf, type Comparison, type Evidence } from './comparison.js';
import { REMEDIES } from './remedies.js';
import type { Reading } from './written.js';

interface Reader {
  /** Such as "group billing". */
  readonly name: string;
  readonly topic: string;
  readonly deliveries: Map<Account, Delivery[]>;
}

export function ofDeliveries(
  comparison: Comparison,
  balances: ReadonlyMap<string, Balance>,
): { evidence: Evidence[]; repeated: Reading['repeated'] } {
  const { run, hit } = comparison;
  const readers = readersOf(comparison);
  const repeats = readers
    .map((reader) => ({ reader, ...repeatsOf(comparison, reader) }))
    .filter(({ count }) => count > 0);
  const remedy = remedyForRepeats(run);
  const again = repeats.map(({ reader: { name, topic }, count }): Evidence => {
    return {
      kind: 'duplicates',
      text: `${counted(count, 'message', 'was')} delivered again from ${topic} to ${name}.`,
      remedy,
    };
  });
  const later = repeats.flatMap(
    ({ reader }) => reader.deliveries.get(run)?.find(({ at }) => at >= hit.at)?.at ?? hit.at,
  );
  const share = Math.max(...repeats.map(({ count, usual }) => count / Math.max(1, usual)));
  return {
    evidence: [...readers.flatMap((reader) => unread(comparison, reader, balances.get(reader.topic))), ...again],
    repeated: repeats.length === 0 ? null : { since: Math.min(...later), share, remedy },
  };
}

function remedyForRepeats({ recording: { requests } }: Account): string | undefined {
  if (requests.some(({ shared = [] }) => shared.some(({ deliveryCount }) => deliveryCount > 1)))
    return REMEDIES.expectShared;
  return requests.some(({ api }) => api === 'TxnOffsetCommit') ? undefined : REMEDIES.expectAgain;
}

/** The members of a group are one reader, unless their id also reads the topic for another group, in any run. */
function readersOf({ run, quiet }: Comparison): Reader[] {
  const accounts = [run, ...quiet];
  const groups = new Map<string, string | null>();
  for (const { name, input } of accounts.flatMap((account) => [...account.groups.values()])) {
    for (const key of new Set([...input.values()].flat().map((each) => `${each.topic} ${keyOf(each)}`)))
      groups.set(key, groups.has(key) && groups.get(key) !== name ? null : name);
  }
  const readers = new Map<string, Reader>();
  for (const account of accounts) {
    for (const each of [...account.deliveries.values()].flat()) {
      const { topic, client, listener } = each;
      const group = groups.get(`${topic} ${keyOf(each)}`) ?? null;
      const name = group === null ? nameOf(client) : `group ${group}`;
      const key = JSON.stringify([topic, name, listener]);
      const reader = readers.get(key) ?? { name, topic, deliveries: new Map<Account, Delivery[]>() };
      readers.set(key, reader);
      append(reader.deliveries, account, each);
    }
  }
  return [...readers.values()];
}

function repeatsOf({ run, quiet }: Comparison, { deliveries }: Reader): { count: number; usual: number } {
  const [got = 0, ...repeats] = depthsOf(deliveries.get(run));
  const before = quiet.map((account) => depthsOf(deliveries.get(account)));
  const usual = Math.min(...before.map(([once = 0]) => once));
  // Several readers may share an id. Each then gets every message once, also one that the quiet runs lacked.
  const ofOthers = (Math.max(1, ...before.map(({ length }) => length)) - 1) * Math.max(0, got - usual);
  return { count: sum(repeats) - ofOthers - Math.max(...before.map((each) => sum(each.slice(1)))), usual };
}

function unread(comparison: Comparison, { name, topic, deliveries }: Reader, balance: Balance | undefined): Evidence[] {
  const { run } = comparison;
  const own = deliveries.get(run) ?? [];
  const usual = usualOf(comparison, (account) => depthsOf(deliveries.get(account))[0] ?? 0);
  const got = (depthsOf(own)[0] ?? 0) - copiesWithin(balance, own);
  const count = dueOf(usual, balance) - got;
  if (count <= 0 || usual === 0) return [];
  const text = `${capital(name)} did not get ${counted(count, 'message')} of topic ${topic}: it got ${got}, and ${usual} without the fault.`;
  return [{ kind: 'short', text }];
}

/** How many messages a reader must reach in this run, if it reaches `usual` in the quiet ones. */
export function dueOf(usual: number, balance: Balance | undefined): number {
  if (balance === undefined) return usual;
  const growth = balance.size - balance.usual;
  return usual + (usual >= balance.usual ? growth : Math.min(0, growth));
}

/** A copy stands for no other message, so it must not make up for one. */
export function copiesWithin(
  balance: Balance | undefined,
  ranges: readonly Pick<Delivery, 'log' | 'from' | 'to'>[],
): number {
  const copies = balance?.copies ?? [];
  if (copies.length === 0) return 0;
  const without = depthsOf(ranges)[0] ?? 0;
  const all = [...ranges, ...copies.map(({ log, position }) => ({ log, from: position, to: position + 1 }))];
  return without + copies.length - (depthsOf(all)[0] ?? 0);
}
