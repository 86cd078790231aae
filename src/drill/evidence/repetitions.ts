/** Messages that one client wrote twice, or that one reader got more or less often than without the fault. */
import { isCommit, isTransactional, sum, textIn, type Write } from '../traffic.js';
import { counted } from '../words.js';
import { append, depthsOf, digestsOf, keyOf, tallyOf, type Account, type Delivery, type Output } from './account.js';
import { capital, nameOf, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';

const BE_IDEMPOTENT =
  'Make the producer idempotent (enable.idempotence=true, or idempotent: true in kafkajs), and leave retries to it.';
const LEAVE_RETRIES = 'Leave retries to the idempotent producer instead of sending again yourself.';
const GIVE_KEYS =
  'Give each message a key: without one, the client repeats it in another partition, where idempotence cannot help.';
const EXPECT_AGAIN =
  'Messages can be delivered again, so make the work idempotent, or write the output and the offsets in one transaction.';
const EXPECT_SHARED =
  'A share group can deliver a message again until its acceptance is confirmed, so make the work idempotent.';
const NAME_MEMBER = "Send the offsets of a transaction with the consumer's current group metadata, to fence zombies.";
const MISSED = 'It waited long for the rest, so it may have begun at the end of the topic after they were written.';
const COMMIT_AGAIN =
  'A commit that fails or times out may have taken effect. Call commit again instead of repeating the work, or go on from the committed offsets.';

export function writtenTwice(comparison: Comparison): Evidence[] {
  const { run, quiet, earlier } = comparison;
  const repeatsIn = (writes: readonly Write[] | undefined): number => digestsOf(writes).length - tallyOf(writes).size;
  const counts = [...run.outputs].map(([key, output]) => {
    const usual = [quiet, earlier].map(({ outputs }) => outputs.get(key)?.lasting);
    return { output, usual, count: repeatsIn(output.lasting) - Math.max(...usual.map(repeatsIn)) };
  });
  // A transactional service rightly handles both copies of a message that another client has written twice.
  const hasOtherCause = counts.some(({ output, count }) => count > 0 && !output.lasting.some(isTransactional));
  const inside = run.traffic.requests.filter(({ api }) => api === 'TxnOffsetCommit');
  const fencing = inside.some((request) => textIn(request, 'memberId') === '') ? NAME_MEMBER : undefined;
  return counts.flatMap(({ output, usual, count }): Evidence[] => {
    const [who, { topic }, isExact] = [nameOf(output.client), output, output.lasting.some(isTransactional)];
    if (count <= 0) {
      // Messages with a time or a random id differ when they are made again.
      const [all = 0, ...before] = [output.lasting, ...usual].map((writes) => digestsOf(writes).length);
      const text = `${capital(who)} wrote ${counted(all, 'message')} to topic ${topic}, and ${Math.max(...before)} without the fault.`;
      return all > Math.max(...before) ? [{ kind: 'note', text }] : [];
    }
    const [cause, remedy] = causeOf(
      comparison,
      output,
      inside.length > 0 && isExact ? fencing : repeatedWork(comparison),
    );
    const text = `${counted(count, 'message', 'was')} written twice to ${topic} by ${who}`;
    if (isExact && (remedy !== undefined || !hasOtherCause))
      return [{ kind: 'harm', text: `${text}, in transactions that were all committed.`, remedy }];
    return [{ kind: 'duplicates', text: `${text}${cause}.`, remedy }];
  });
}

/** A share group has no offsets that a transaction could take. */
function repeatedWork({ run, hit }: Comparison): string {
  const isShared = run.traffic.requests.some((each) => each.shared && textIn(each, 'groupId') === hit.group);
  return isShared ? EXPECT_SHARED : EXPECT_AGAIN;
}

/** Looks at the first repetition after the fault. Returns the end of a sentence, and the remedy. `again`: for repeated work. */
function causeOf({ run, hit }: Comparison, { lasting }: Output, again?: string): [string, string | undefined] {
  const latest = new Map<string, Write>();
  const pairs = lasting.flatMap((write): [Write, Write][] => {
    const before = write.digests.map((digest) => latest.get(digest)).find(Boolean);
    for (const digest of write.digests) latest.set(digest, write);
    return before !== undefined && write.request.at > hit.at ? [[before, write]] : [];
  });
  const isOfInstance = hit.ended.length > 0;
  const unanswered = pairs.find(([{ request, error }]) => !isOfInstance && (request.closed || error !== null));
  const [first, second] = unanswered ?? pairs[0] ?? [];
  if (second === undefined || first === undefined) return ['', undefined];
  const between = run.failures.filter(({ at }) => at >= Math.max(hit.at, first.request.at) && at <= second.request.at);
  if (between.some(({ api, closed }) => api === 'EndTxn' && closed)) return ['', COMMIT_AGAIN];
  if (unanswered !== undefined) return afterLostResponse(first, second);
  if (!isOfInstance && hit.group === null) return ['', undefined];
  const isAfterRefusal = between.some((request) => isCommit(request) && request.error !== null);
  return [isAfterRefusal ? ', after a commit was refused' : ', after its group had been disturbed', again];
}

function afterLostResponse(first: Write, second: Write): [string, string] {
  if (first.producerId === -1) return [', which writes without idempotence', BE_IDEMPOTENT];
  if (first.partition !== second.partition) return [', in two partitions', GIVE_KEYS];
  return [', as a new write of an idempotent producer', LEAVE_RETRIES];
}

export function ofDeliveries(comparison: Comparison): Evidence[] {
  const accounts = [comparison.run, comparison.quiet, comparison.earlier];
  // The members of a group are one reader, unless their id also reads the topic for another group, in any run.
  const groups = new Map<string, string | null>();
  for (const { name, input } of accounts.flatMap((account) => [...account.groups.values()])) {
    for (const key of new Set([...input.values()].flat().map((each) => `${each.topic} ${keyOf(each)}`)))
      groups.set(key, groups.has(key) && groups.get(key) !== name ? null : name);
  }
  const reads = new Map<string, Map<Account, Delivery[]>>();
  for (const account of accounts) {
    for (const each of [...account.deliveries.values()].flat()) {
      const group = groups.get(`${each.topic} ${keyOf(each)}`) ?? null;
      const key = JSON.stringify([each.topic, group, group === null ? each.client : '', each.listener]);
      if (!reads.has(key)) reads.set(key, new Map());
      append(reads.get(key) as Map<Account, Delivery[]>, account, each);
    }
  }
  return [...reads].flatMap(([key, runs]): Evidence[] => {
    const [topic, group, client] = JSON.parse(key) as [string, string | null, string];
    const reader = group === null ? nameOf(client) : `group ${group}`;
    const [[got = 0, ...repeats] = [], ...before] = accounts.map((each) => depthsOf(runs.get(each)));
    const usual = Math.min(...before.map(([once = 0]) => once));
    // Several readers may share an id. Each then gets every message once, also one that the quiet runs lacked.
    const ofOthers = (Math.max(1, ...before.map(({ length }) => length)) - 1) * Math.max(0, got - usual);
    const count = sum(repeats) - ofOthers - Math.max(...before.map((each) => sum(each.slice(1))));
    const again = `${counted(count, 'message', 'was')} delivered again from ${topic} to ${reader}.`;
    if (count > 0) return [{ kind: 'duplicates', text: again, remedy: repeatedWork(comparison) }];
    const text = `${capital(reader)} got ${counted(got, 'message')} from topic ${topic}, and ${usual} without the fault.`;
    return got < usual ? unread(comparison, topic, group, text) : [];
  });
}

/** Nothing if the messages were not written either. */
function unread({ run, quiet, hit }: Comparison, topic: string, group: string | null, text: string): Evidence[] {
  if ((run.sizes.get(topic) ?? 0) < (quiet.sizes.get(topic) ?? 0)) return [];
  const aliveAt = (group === null ? undefined : run.groups.get(group)?.requests.at(-1)?.at) ?? 0;
  const waitedMs = aliveAt - Math.max(run.writtenAt.get(topic) ?? Infinity, hit.overAt ?? Infinity);
  return [waitedMs > SILENCE_MS ? { kind: 'miss', text: `${text} ${MISSED}` } : { kind: 'note', text }];
}
