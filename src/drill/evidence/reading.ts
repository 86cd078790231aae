/** Sets what each group and connection got against the quiet runs: again, not yet, or never. */
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import { groupBy } from '../../collections/group-by.js';
import { counted } from '../../text/words.js';
import { isCommit, isCompacted, isJoin, isLeave, isSignOfLife, succeeded, sum } from '../recording.js';
import { SERVICE_LISTENER } from '../service/service.js';
import { add, type Message, type Stored } from './account.js';
import { naming, NOTICEABLE_MS, SILENCE_MS, timeOf, type Comparison, type Evidence } from './comparison.js';
import type { Group, Mark, Receipt, Run } from './groups.js';

/** A member learns of a rebalance within this time. One that does no work for longer may be stuck. */
const HEARTBEAT_MS = 3_000;

/** Input that a group has finished in both quiet runs, and not in this one. */
export interface Backlog {
  /**
   * The group is still at work, and the first quiet run wrote the message while it worked on that input. Since the
   * message was first refused, the group has committed nothing new.
   */
  mayLeadTo(message: Stored, refusedAt: number): boolean;
}

export function ofGroups(comparison: Comparison): { evidence: Evidence[]; backlogs: Backlog[] } {
  const { run, quiet } = comparison;
  const stored = new Map(run.account.stored.map((each) => [each.id, each]));
  const all = [...quiet[0].groups.values()].map((usual) => {
    const group = run.groups.get(usual.name);
    const other = quiet[1].groups.get(usual.name)?.receipts;
    const got = new Set(group?.possible.flatMap(({ messages }) => messages.map(({ id }) => id)));
    // A message of the helpers is known only by its position, which may differ from run to run.
    const hasGotAsMany = got.size >= usual.receipts.size;
    const due = [...usual.receipts.values()].flatMap((receipt): Due[] => {
      const { id, write } = receipt.message;
      const message = write === undefined ? receipt.message : stored.get(id);
      if (message === undefined || other?.has(id) !== true || (write === undefined && hasGotAsMany && !got.has(id)))
        return [];
      const wasCommitted = Math.max(receipt.committedAt, other.get(id)?.committedAt ?? Infinity) < Infinity;
      const isOpen = !got.has(id) || (wasCommitted && group?.receipts.get(id)?.committedAt === Infinity);
      return isOpen ? [{ message, usual: receipt, isGot: got.has(id) }] : [];
    });
    return ofGroup(comparison, usual, due);
  });
  return { evidence: all.flatMap(({ evidence }) => evidence), backlogs: all.flatMap(({ backlog }) => backlog ?? []) };
}

/** A message of this run that a group has not got or not committed, with its receipt in the first quiet run. */
interface Due {
  readonly message: Message;
  readonly usual: Receipt;
  readonly isGot: boolean;
}

function ofGroup(
  comparison: Comparison,
  usual: Group,
  due: readonly Due[],
): { evidence: Evidence[]; backlog?: Backlog } {
  const { run, hit } = comparison;
  const { name } = usual;
  const group = run.groups.get(name);
  const { commits = [], jumps = [], deliveries = [], requests = [] } = group ?? {};
  const compacted = new Set(
    run.account.recording.topics.filter(isCompacted).map((each) => run.account.topicLabel(each.name)),
  );
  const isPast = createPastCheck([...commits, ...jumps, ...deliveries.flatMap(({ messages }) => messages.slice(0, 1))]);
  const skipped = due.filter(({ message, isGot }) => !isGot && !compacted.has(message.topic) && isPast(message));
  // Clients also ask for the end to report their lag, but have then got all before it since they joined.
  const joinedAt = requests.findLast(isJoin)?.at ?? Infinity;
  const isJumped = createPastCheck(jumps.filter(({ at }) => at >= hit.at));
  const jumped = due.filter(
    ({ message }) => isJumped(message) && (group?.receipts.get(message.id)?.times.at(-1) ?? 0) < joinedAt,
  );
  const remedy = jumped.length > 0 ? 'Set auto.offset.reset=earliest, or fromBeginning: true in kafkajs.' : undefined;
  const passed = (kind: Evidence['kind'], all: readonly Due[], words: (messages: string) => string): Evidence[] =>
    Array.from(
      groupBy(
        all.map(({ message }) => message),
        ({ topic }) => topic,
      ),
      ([topic, own]) => {
        const text = `Group ${name} ${words(`${counted(own.length, 'message')} of topic ${topic}`)}. ${naming(own)}`;
        return { kind, text, remedy };
      },
    );
  const evidence = [
    ...passed('lost', skipped, (messages) => `went past ${messages} that it never got`),
    ...passed(
      'changed',
      jumped,
      (messages) => `asked for the end of the log and went on from there, without a commit of ${messages}`,
    ),
  ];
  const left = new Set([...skipped, ...jumped]);
  const open = due.filter((each) => !left.has(each));
  if (open.length === 0) return { evidence };
  const { kind, text } = stateOf(comparison, name, open);
  const firstCommitAt = open.reduce((first, each) => Math.min(first, each.usual.committedAt), Infinity);
  const beganAt = Math.max(
    open.reduce((first, each) => Math.min(first, each.usual.times[0]), Infinity),
    usual.commits.findLast(({ at }) => at < firstCommitAt)?.at ?? 0,
  );
  const advancedAt = [...(group?.receipts.values() ?? [])].reduce(
    (last, { committedAt: at }) => (at < Infinity ? Math.max(last, at) : last),
    0,
  );
  const isAtWork = kind === 'delay' && comparison.idleMs <= HEARTBEAT_MS;
  const backlog: Backlog = { mayLeadTo: ({ write }, at) => isAtWork && write.request.at >= beganAt && advancedAt < at };
  return { evidence: [...evidence, { kind, text }], backlog };
}

function createPastCheck(marks: readonly Omit<Mark, 'at'>[]): (message: Message) => boolean {
  const reached = new Map<string, number>();
  for (const { log, offset } of marks) reached.set(log, Math.max(offset, reached.get(log) ?? 0));
  return ({ log, offset }) => offset < (reached.get(log) ?? 0);
}

const isActive = (request: ClientRequest): boolean =>
  isSignOfLife(request) || ((isCommit(request) || request.api === 'ShareFetch') && succeeded(request));

/** Open input is late only if a member is still there. */
function stateOf(comparison: Comparison, name: string, open: readonly Due[]): Evidence {
  const { run, quiet, hit, idleMs } = comparison;
  const requests = run.groups.get(name)?.requests ?? [];
  const activeIn = ({ groups }: Run): number => groups.get(name)?.requests.findLast(isActive)?.at ?? -Infinity;
  const silenceIn = (each: Run): number => each.account.recording.endedAt - activeIn(each);
  const activeAt = activeIn(run);
  const leave = requests.findLast((each) => isLeave(each) && each.at >= activeAt);
  // A test closes its own consumer just before it ends, and that of a service never.
  const isGone =
    leave?.listener === SERVICE_LISTENER || silenceIn(run) > SILENCE_MS + Math.max(...quiet.map(silenceIn));
  const ungot = open.filter(({ isGot }) => !isGot).length;
  const facts = [
    ...(ungot > 0 ? [`did not get ${counted(ungot, 'message')} that it got without the fault`] : []),
    ...(ungot < open.length ? [`left ${counted(open.length - ungot, 'message')} uncommitted`] : []),
  ];
  const member = leave
    ? `Its last member left ${timeOf(comparison, leave.at)}.`
    : `The last sign of life of a member came ${timeOf(comparison, activeAt)}.`;
  const text = `Group ${name} ${facts.join(', and ')}. ${activeAt === -Infinity ? 'It had no member.' : member}`;
  const refused = requests.findLast((each) => isCommit(each) && !succeeded(each) && each.at >= hit.at);
  // Some clients send a heartbeat or two from a thread of their own while the service is crashing.
  const since = refused?.at ?? hit.at;
  const hasLeftEarly = leave !== undefined && run.account.recording.endedAt - leave.at > NOTICEABLE_MS;
  const isThere =
    !isGone &&
    !hasLeftEarly &&
    requests.some((each) => isActive(each) && each.at > since + (isJoin(each) ? 0 : NOTICEABLE_MS));
  // Many clients repeat a refused commit only after another message, so a wait for the group hangs.
  const isAttempted = createPastCheck(
    requests.flatMap(({ commits, at }) => commits.map((each) => ({ ...each, log: run.account.logOf(each, at) }))),
  );
  const isOnlyRefused =
    refused !== undefined &&
    (refused.fault !== null || refused.at <= (hit.overAt ?? Infinity) + NOTICEABLE_MS) &&
    open.every(({ message }) => isAttempted(message));
  if (isThere && (idleMs <= (ungot > 0 ? HEARTBEAT_MS : SILENCE_MS) || isOnlyRefused)) return { kind: 'delay', text };
  // A test may close its own consumer before that has committed.
  if (ungot === 0 && leave !== undefined && !isGone) return { kind: 'note', text };
  return { kind: refused === undefined ? 'unproven' : 'changed', text };
}

/** Tests also read messages twice on purpose, so only what exceeds both quiet runs counts. */
export function ofRedeliveries({ run, quiet }: Comparison): Evidence[] {
  const [now, ...before] = [run, ...quiet].map(redeliveriesIn);
  return [...(now ?? [])].flatMap(([route, all]): Evidence[] => {
    const count = all - Math.max(...before.map((each) => each.get(route) ?? 0));
    const text = `${counted(count, 'message', 'was')} delivered again ${route}.`;
    return count > 0 ? [{ kind: 'duplicates', text, isNotable: true }] : [];
  });
}

/** By words such as "from orders to group billing". A reader is a group, or else one connection. */
function redeliveriesIn({ account, readers }: Run): Map<string, number> {
  const counts = new Map<string, number>();
  const byReader = groupBy(
    account.deliveries,
    (each) => `${each.topic} ${readers.get(each) ?? each.request.connection}`,
  );
  for (const own of byReader.values()) {
    const [first] = own;
    const again =
      sum(own.map(({ messages }) => messages.length)) - new Set(own.flatMap(({ messages }) => messages)).size;
    if (first) add(counts, `from ${first.topic} to ${readers.get(first) ?? account.nameOf(first.request)}`, again);
  }
  return counts;
}
