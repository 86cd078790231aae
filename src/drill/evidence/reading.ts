/** Compares what each group and connection received with the quiet runs: messages received again, not yet, or never. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { counted } from '../../base/text/words.ts';
import { isCommit, isCompacted, isJoin, isLeave, isJoinOrHeartbeat, succeeded, sum } from '../recording.ts';
import { SERVICE_LISTENER } from '../service/service.ts';
import { add, type Message, type Stored } from './account.ts';
import { naming, NOTICEABLE_MS, SILENCE_MS, timeOf, type Comparison, type Evidence } from './comparison.ts';
import { hasIdleTime } from './early-commits.ts';
import { isOfSameProgram, type Group, type Mark, type Receipt, type Run } from './groups.ts';

/** A member learns of a rebalance within this time. One that does no work for longer may be stuck. */
const HEARTBEAT_MS = 3_000;
const NO_GROUP = { commits: [], jumps: [], deliveries: [], requests: [] };

/**
 * Whether a group's uncommitted input may still produce a message: the group is active, the first quiet run wrote the
 * message while processing that input, and nothing was committed since the message was first refused. If the group
 * commits before it writes, the message may belong to input that is already committed.
 */
export type Backlog = (message: Stored, refusedAt: number) => boolean;

/** A message of this run that a group has not received or not committed, with its receipt in the first quiet run. */
interface Due extends Message {
  readonly usual: Receipt;
  /** Undefined if it was not delivered. */
  readonly receipt: Receipt | undefined;
}

export function ofGroups(comparison: Comparison): { evidence: Evidence[]; backlogs: Backlog[] } {
  const { run, quiet } = comparison;
  const stored = new Map(run.account.stored.map((each) => [each.id, each]));
  const all = Array.from(quiet[0].groups.values(), (group) => {
    const [got, others] = [run, quiet[1]].map(({ groups }) => groups.get(group.name)?.receipts);
    // Compare counts too: a message sent by a test helper is known only by its position, which may differ from run to
    // run.
    const hasGotFewer = (got?.size ?? 0) < group.receipts.size;
    const due = [...group.receipts].flatMap(([id, usual]): Due[] => {
      const receipt = got?.get(id);
      const other = others?.get(id);
      const message = usual.message.write === undefined ? usual.message : stored.get(id);
      if (message === undefined || other === undefined) return [];
      const isDue = receipt
        ? receipt.committedAt === Infinity && usual.committedAt + other.committedAt < Infinity
        : hasGotFewer || message.write !== undefined;
      return isDue ? [{ ...message, usual, receipt }] : [];
    });
    return ofGroup(comparison, group, due);
  });
  return { evidence: all.flatMap(({ evidence }) => evidence), backlogs: all.flatMap(({ backlog }) => backlog ?? []) };
}

function ofGroup(comparison: Comparison, usual: Group, due: Due[]): { evidence: Evidence[]; backlog?: Backlog } {
  const { run, hit, idleMs } = comparison;
  const { commits, jumps, deliveries, requests } = run.groups.get(usual.name) ?? NO_GROUP;
  const compacted = run.account.recording.topics.filter(isCompacted).map(({ name }) => run.account.topicLabel(name));
  const isPast = createPastCheck([...commits, ...jumps, ...deliveries.flatMap(({ messages }) => messages.slice(0, 1))]);
  const skipped = due.filter(
    (each) => !each.receipt && each.usual.isProven && !compacted.includes(each.topic) && isPast(each),
  );
  // Clients also look up the log end offset to report lag, but then they have received everything before it since
  // joining.
  const joinedAt = requests.findLast(isJoin)?.at ?? Infinity;
  const isJumped = createPastCheck(jumps.filter(({ at }) => at >= hit.at));
  const jumped = due.filter((each) => isJumped(each) && (each.receipt?.times.at(-1) ?? 0) < joinedAt);
  const remedy = jumped.length > 0 ? 'Set auto.offset.reset=earliest, or fromBeginning: true in kafkajs.' : undefined;
  const passed = (kind: Evidence['kind'], all: readonly Due[], deed: string, end = ''): Evidence[] => {
    const topics = [...new Set(all.map(({ topic }) => `topic ${topic}`))].join(' or ');
    const text = `Group ${usual.name} ${deed} ${counted(all.length, 'message')} of ${topics}${end}. ${naming(all)}`;
    return all.length === 0 ? [] : [{ kind, text, remedy }];
  };
  const evidence = [
    ...passed('lost', skipped, 'went past', ' that it never got'),
    ...passed('changed', jumped, 'asked for the end of the log and went on from there, without a commit of'),
  ];
  const left = new Set([...skipped, ...jumped]);
  const open = due.filter((each) => !left.has(each));
  const first = open[0]?.usual;
  if (first === undefined) return { evidence };
  const state = stateOf(comparison, usual.name, open);
  const beganAt = Math.max(first.times[0], usual.commits.findLast(({ at }) => at < first.committedAt)?.at ?? 0);
  const doubtful = topicsWrittenAfterCommits(comparison.quiet[0], usual);
  const mayLeadTo: Backlog = ({ topic, write }, refusedAt) =>
    state.kind === 'delay' &&
    !doubtful.has(topic) &&
    idleMs <= HEARTBEAT_MS &&
    write.request.at >= beganAt &&
    (commits.at(-1)?.at ?? 0) < refusedAt;
  return { evidence: [...evidence, state], backlog: mayLeadTo };
}

/** The topics that get a message after the group's first delivery, at a time when all its input is committed. */
function topicsWrittenAfterCommits({ account }: Run, group: Group): Set<string> {
  const beganAt = group.possible[0]?.request.answeredAt ?? Infinity;
  const written = Map.groupBy(
    account.stored.filter(({ write }) => write.request.at >= beganAt),
    ({ topic }) => topic,
  );
  const timesOf = (messages: readonly Stored[]): number[] =>
    messages.map(({ write }) => write.request.at).sort((one, other) => one - other);
  return new Set([...written].flatMap(([topic, messages]) => (hasIdleTime(group, timesOf(messages)) ? topic : [])));
}

function createPastCheck(marks: readonly Omit<Mark, 'at'>[]): (message: Message) => boolean {
  const reached = new Map<string, number>();
  for (const { log, offset } of marks) reached.set(log, Math.max(offset, reached.get(log) ?? 0));
  return ({ log, offset }) => offset < (reached.get(log) ?? 0);
}

const isConsuming = (request: ClientRequest): boolean =>
  (isCommit(request) || request.api === 'ShareFetch') && succeeded(request);
const isActive = (request: ClientRequest): boolean => isJoinOrHeartbeat(request) || isConsuming(request);

/** Describes the group's state. Uncommitted input counts as merely late only if a member is still at work. */
function stateOf(comparison: Comparison, name: string, open: readonly Due[]): Evidence {
  const { run, hit, idleMs } = comparison;
  const requests = run.groups.get(name)?.requests ?? [];
  const { sentence, isThere, isClosed } = membersOf(comparison, name, requests);
  const ungot = open.filter(({ receipt }) => !receipt).length;
  const facts = [
    `did not get ${counted(ungot, 'message')} that a quiet run delivers`,
    `left ${counted(open.length - ungot, 'message')} uncommitted`,
  ].filter((_, at) => [ungot, open.length - ungot][at] !== 0);
  const text = `Group ${name} ${facts.join(', and ')}. ${sentence}`;
  const refused = requests.findLast((each) => isCommit(each) && !succeeded(each) && each.at >= hit.at);
  const mayGoOn = idleMs <= (ungot > 0 ? HEARTBEAT_MS : SILENCE_MS);
  if (isThere && mayGoOn && hasWorkedSince(comparison, name, (refused ?? hit).at)) return { kind: 'delay', text };
  return { kind: isClosed && ungot === 0 ? 'note' : refused ? 'changed' : 'unproven', text };
}

/**
 * Whether a member has joined since then, or has committed or written noticeably later. Heartbeats alone prove nothing:
 * many clients send them from a thread of their own, which outlives the thread that handles the messages.
 */
function hasWorkedSince({ run, hit }: Comparison, name: string, since: number): boolean {
  const group = run.groups.get(name);
  if (group === undefined) return false;
  const writes = run.account.recording.requests.filter(
    (each) => each.api === 'Produce' && (each.fault === hit.faultId || isOfSameProgram(group, each)),
  );
  if (group.requests.some((each) => isJoin(each) && each.at > since)) return true;
  const isLater = ({ at }: ClientRequest): boolean => at > since + NOTICEABLE_MS;
  const later = group.requests.filter(isLater);
  return later.some(isConsuming) || (later.some(isActive) && writes.some(isLater));
}

/**
 * Describes the group's members. `isClosed` means that the test may have closed its own consumer; it cannot close a
 * service's.
 */
function membersOf(
  comparison: Comparison,
  name: string,
  requests: readonly ClientRequest[],
): { sentence: string; isThere: boolean; isClosed: boolean } {
  const { run, quiet } = comparison;
  const silenceIn = ({ account, groups }: Run): number =>
    account.recording.endedAt - (groups.get(name)?.requests.findLast(isActive)?.at ?? -Infinity);
  const active = requests.findLast(isActive);
  if (active === undefined) return { sentence: 'It had no member.', isThere: false, isClosed: false };
  const leave = requests.findLast((each) => isLeave(each) && each.at >= active.at);
  const isGone =
    leave?.listener === SERVICE_LISTENER || silenceIn(run) > SILENCE_MS + Math.max(...quiet.map(silenceIn));
  const hasLeft = leave !== undefined && run.account.recording.endedAt - leave.at > NOTICEABLE_MS;
  const sentence = `${leave ? 'Its last member left' : 'The last sign of life of a member came'} ${timeOf(comparison, leave ?? active)}.`;
  return { sentence, isThere: !isGone && !hasLeft, isClosed: !isGone && leave !== undefined };
}

/** Reports redeliveries. Tests also read messages twice on purpose, so only those beyond both quiet runs count. */
export function ofRedeliveries({ run, quiet }: Comparison): Evidence[] {
  const [now, ...before] = [run, ...quiet].map(redeliveriesIn);
  return [...(now ?? [])].flatMap(([route, all]): Evidence[] => {
    const count = all - Math.max(...before.map((each) => each.get(route) ?? 0));
    const text = `${counted(count, 'message', 'was')} delivered again ${route}.`;
    return count > 0 ? [{ kind: 'duplicates', text, isNotable: true }] : [];
  });
}

/**
 * Counts redeliveries, keyed by a phrase such as "from orders to group billing". A reader is a group or one connection.
 */
function redeliveriesIn({ account, readers }: Run): Map<string, number> {
  const counts = new Map<string, number>();
  const byReader = Map.groupBy(
    account.deliveries,
    (each) => `${each.topic} ${readers.get(each) ?? each.request.connection}`,
  );
  for (const own of byReader.values()) {
    const [first] = own;
    const again =
      sum(own.map(({ messages }) => messages.length)) - new Set(own.flatMap(({ messages }) => messages)).size;
    add(counts, `from ${first.topic} to ${readers.get(first) ?? account.nameOf(first.request)}`, again);
  }
  return counts;
}
