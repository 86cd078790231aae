/**
 * The finding `commit-before-write`: in both quiet runs, a client writes although all its input is already committed.
 */
import type { Finding } from '../../kafka/broker/findings/findings.ts';
import { isCommit, isLeave, isTransactional } from '../recording.ts';
import { NOTICEABLE_MS } from './comparison.ts';
import { isOfSameProgram, type Group, type Run } from './groups.ts';

export function earlyCommits(quiet: readonly [Run, Run]): Finding[] {
  const before = new Set(earlyCommitsIn(quiet[0]).map(({ message }) => message));
  return earlyCommitsIn(quiet[1]).filter(({ message }) => before.has(message));
}

/**
 * Finds the run's early commits. Skips a client id that is active in two groups, since the recorded requests do not
 * show which input led to a write.
 */
function earlyCommitsIn({ account, groups }: Run): Finding[] {
  const outputs = Map.groupBy(
    account.stored.filter(({ write, index }) => index === 0 && !isTransactional(write)),
    ({ topic, write: { request } }) => `${topic} ${request.listener} ${account.nameOf(request)}`,
  );
  return [...outputs.values()].flatMap((output) => {
    const times = output.map(({ write }) => write.request.at).sort((one, other) => one - other);
    const {
      topic,
      write: { request },
    } = output[0];
    const [group, other] = [...groups.values()].filter(
      (each) =>
        isAtWork(each, times[0] ?? 0) &&
        each.deliveries.every((delivery) => delivery.topic !== topic) &&
        isOfSameProgram(each, request),
    );
    if (group === undefined || other !== undefined || !hasIdleTime(group, times)) return [];
    const message =
      `the commits of group ${group.name} come before the writes of ${account.nameOf(request)} to topic ${topic}, ` +
      'so a crash between the two loses a message; commit only once the write is acknowledged';
    return { rule: 'commit-before-write', clientId: request.clientId, message };
  });
}

/** Whether `at` lies between the group's first delivery and shortly after its last commit. */
function isAtWork({ requests, possible }: Group, at: number): boolean {
  const committedAt = requests.findLast(isCommit)?.at ?? -Infinity;
  const leftAt = requests.find((request) => isLeave(request) && request.at >= committedAt)?.at ?? Infinity;
  const from = possible[0]?.request.answeredAt ?? Infinity;
  return from <= at && at <= Math.max(committedAt, Math.min(leftAt - 1, committedAt + NOTICEABLE_MS));
}

/** Whether, at any of the sorted `times`, the group had committed every message delivered to it. */
export function hasIdleTime({ receipts, requests, possible, deliveries }: Group, times: readonly number[]): boolean {
  if (possible.length > deliveries.length || requests.some(({ api }) => api === 'TxnOffsetCommit')) return false;
  const waiting = [...receipts.values()].reverse();
  let busyUntil = 0;
  return times.some((at) => {
    while ((waiting.at(-1)?.times[0] ?? Infinity) <= at)
      busyUntil = Math.max(busyUntil, waiting.pop()?.committedAt ?? 0);
    return busyUntil < at;
  });
}
