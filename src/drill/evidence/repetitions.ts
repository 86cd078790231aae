/** Messages that one client wrote twice, or that one reader got twice, more often than without the fault. */
import { isCommit, sum, textIn, type Write } from '../traffic.js';
import { counted } from '../words.js';
import { digestsOf, distinctIn, keyOf, type Account, type Delivery, type Output } from './account.js';
import { append, capital, nameOf, type Comparison, type Evidence } from './comparison.js';

const BE_IDEMPOTENT =
  'Make the producer idempotent (enable.idempotence=true, or idempotent: true in kafkajs), and leave retries to it.';
const LEAVE_RETRIES = 'Leave retries to the idempotent producer instead of sending again yourself.';
const GIVE_KEYS =
  'Give each message a key: without one, the client repeats it in another partition, where idempotence cannot help.';
const EXPECT_AGAIN =
  'Messages can be delivered again, so make the work idempotent, or write the output and the offsets in one transaction.';
const COMMIT_AGAIN =
  'A commit that fails or times out may have taken effect. Call commit again instead of repeating the work, or go on from the committed offsets.';

export function writtenTwice(comparison: Comparison): Evidence[] {
  const { run, quiet, earlier } = comparison;
  const repeatsIn = (writes: readonly Write[] | undefined): number => digestsOf(writes).length - distinctIn(writes);
  return [...run.outputs].flatMap(([key, output]): Evidence[] => {
    const usual = [quiet, earlier].map(({ outputs }) => outputs.get(key)?.lasting);
    const count = repeatsIn(output.lasting) - Math.max(...usual.map(repeatsIn));
    const [who, { topic }] = [nameOf(output.client), output];
    if (count <= 0) {
      // Messages with a time or a random id differ when they are made again.
      const [all, most] = [
        digestsOf(output.lasting).length,
        Math.max(...usual.map((writes) => digestsOf(writes).length)),
      ];
      const text = `${capital(who)} wrote ${counted(all, 'message')} to topic ${topic}, and ${most} without the fault.`;
      return all > most && quiet.outputs.has(key) ? [{ kind: 'note', text }] : [];
    }
    const [cause, remedy] = causeOf(comparison, output);
    const isGuaranteed = output.lasting.some(({ request }) => textIn(request, 'transactionalId') !== '');
    const text = `${counted(count, 'message', 'was')} written twice to ${topic} by ${who}`;
    if (isGuaranteed) return [{ kind: 'harm', text: `${text}, in transactions that were all committed.`, remedy }];
    return [{ kind: 'duplicates', text: `${text}${cause}.`, remedy }];
  });
}

/** Looks at the first repetition after the fault. Returns the end of a sentence, and the remedy. */
function causeOf({ run, hit }: Comparison, { lasting }: Output): [string, string | undefined] {
  const firsts = new Map<string, Write>();
  for (const write of lasting.toReversed()) for (const digest of write.digests) firsts.set(digest, write);
  const originalOf = (write: Write): Write | undefined =>
    write.digests.map((digest) => firsts.get(digest)).find((first) => first !== write);
  const second = lasting.find((write) => write.request.at >= hit.at && originalOf(write) !== undefined);
  const first = second && originalOf(second);
  if (second === undefined || first === undefined) return ['', undefined];
  const between = run.traffic.requests.filter(({ at }) => at >= first.request.at && at <= second.request.at);
  if (between.some(({ api, closed }) => api === 'EndTxn' && closed)) return ['', COMMIT_AGAIN];
  const isOfInstance = hit.ended.length > 0;
  if (!isOfInstance && (first.request.closed || first.error !== null)) return afterLostResponse(first, second);
  const isAfterRefusal = between.some((request) => isCommit(request) && request.error !== null);
  if (isAfterRefusal) return [', after a commit was refused', EXPECT_AGAIN];
  return isOfInstance || hit.group !== null
    ? [', after its partition had been assigned anew', EXPECT_AGAIN]
    : ['', undefined];
}

function afterLostResponse(first: Write, second: Write): [string, string] {
  if (first.producerId === -1) return [', by a producer without idempotence', BE_IDEMPOTENT];
  if (first.partition !== second.partition) return [', in two partitions', GIVE_KEYS];
  return [', as a new write of an idempotent producer', LEAVE_RETRIES];
}

export function deliveredAgain({ run, quiet, earlier }: Comparison): Evidence[] {
  const usual = [quiet, earlier].map(readsOf);
  return [...readsOf(run)].flatMap(([key, own]): Evidence[] => {
    const before = usual.map((reads) => depthsOf(reads.get(key) ?? []));
    const depths = depthsOf(own);
    // Several readers may share an id. Each then gets every message once, also one that the quiet runs lacked.
    const readers = Math.max(1, ...before.map(({ length }) => length));
    const count = Math.min(
      sum(depths.slice(readers)),
      sum(depths.slice(1)) - Math.max(...before.map((each) => sum(each.slice(1)))),
    );
    const [first] = own;
    if (count <= 0 || first === undefined) return [];
    const text = `${counted(count, 'message', 'was')} delivered again from ${first.topic} to ${(JSON.parse(key) as string[])[0] ?? ''}.`;
    return [{ kind: 'duplicates', text, remedy: EXPECT_AGAIN }];
  });
}

/** By reader, listener and topic, as JSON. The members of a group are one reader, unless their id also belongs to another group. */
function readsOf({ deliveries, groups }: Account): Map<string, Delivery[]> {
  const groupsOf = new Map<string, string[]>();
  for (const { name, parties } of groups.values()) for (const party of parties) append(groupsOf, party, name);
  const reads = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    const [group, other] = groupsOf.get(keyOf(delivery)) ?? [];
    const reader = group !== undefined && other === undefined ? `group ${group}` : nameOf(delivery.client);
    append(reads, JSON.stringify([reader, delivery.listener, delivery.topic]), delivery);
  }
  return reads;
}

/** How many messages were delivered at least once, at least twice, and so on. */
export function depthsOf(deliveries: readonly Delivery[]): number[] {
  const edges = deliveries.flatMap(({ partition, from, to }) => [
    [partition, from, 1] as const,
    [partition, to, -1] as const,
  ]);
  const exact: number[] = [];
  let [depth, position] = [0, 0];
  for (const [, offset, change] of edges.sort((a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2])) {
    if (depth > 0) exact[depth - 1] = (exact[depth - 1] ?? 0) + offset - position;
    [depth, position] = [depth + change, offset];
  }
  let deeper = 0;
  return Array.from(exact, (count: number | undefined) => count ?? 0)
    .reverse()
    .map((count) => (deeper += count))
    .reverse()
    .filter(Boolean);
}
