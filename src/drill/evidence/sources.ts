/** Which group's input leads to which output. The record shows only times and names, so a tie needs both to fit. */
import type { Finding } from '../../broker/findings.js';
import { isCommit, isLeave, succeeded, sum, textIn } from '../traffic.js';
import { keyOf, type Account, type Group, type Output } from './account.js';
import { nameOf, NOTICEABLE_MS, type Comparison } from './comparison.js';

/** `service`: the listener of the service, whose clients are one program whatever their ids. */
function sourcesOf(quiet: Account, output: Output, service: string | null, slackMs: number): Group[] {
  const writtenAt = output.lasting[0]?.request.at ?? -Infinity;
  const isOwn = ({ parties }: Group): boolean =>
    parties.has(keyOf(output)) ||
    (output.listener === service && [...parties].some((key) => key.startsWith(`${service} `)));
  return [...quiet.groups.values()].filter((group) => {
    if (!isOwn(group) || group.committed.has(output.topic)) return false;
    const readAt = quiet.inputOf(group)[0]?.at ?? Infinity;
    const committedAt = group.requests.findLast(isCommit)?.at ?? -Infinity;
    const hasLeft = group.requests.some(
      (request) => isLeave(request) && request.at >= committedAt && request.at <= writtenAt,
    );
    return readAt <= writtenAt && writtenAt <= committedAt + (hasLeft ? 0 : slackMs);
  });
}

/** How many messages the group has not committed, compared with the quiet run. */
export function behindOf({ run, quiet, hit }: Comparison, name: string, which: 'committed' | 'attempted'): number {
  const own = run.groups.get(name)?.[which];
  const added = (topic: string): number => (topic === run.topicLabel(hit.subject) ? hit.tombstones.size : 0);
  const baseline = [...(quiet.groups.get(name)?.committed ?? [])];
  return sum(baseline.map(([topic, offsets]) => Math.max(0, offsets + added(topic) - (own?.get(topic) ?? 0))));
}

/** The groups whose input leads to this output, if they have all committed everything. Otherwise empty. */
export function finishedSourcesOf(comparison: Comparison, key: string): string[] {
  const { quiet, earlier, hit } = comparison;
  const isOfService = hit.ended.length > 0;
  const namesIn = (account: Account): string[] => {
    const output = account.outputs.get(key);
    const groups =
      output && sourcesOf(account, output, isOfService ? hit.listener : null, isOfService ? NOTICEABLE_MS : 0);
    return (groups ?? []).map(({ name }) => name);
  };
  const before = namesIn(earlier);
  const names = namesIn(quiet).filter((name) => before.includes(name));
  return names.every((name) => behindOf(comparison, name, 'committed') === 0) ? names : [];
}

/** A finding for each client that, in both quiet runs, writes although all its input is already committed. */
export function earlyCommits(quiet: readonly [Account, Account], service: string | null): Finding[] {
  const [first, second] = quiet.map((account) => earlyCommitsIn(account, service)) as [Finding[], Finding[]];
  return second.filter(({ message }) => first.some((finding) => finding.message === message));
}

function earlyCommitsIn(quiet: Account, service: string | null): Finding[] {
  return [...quiet.outputs.values()].flatMap((output) =>
    sourcesOf(quiet, output, service, NOTICEABLE_MS)
      .filter((group) => writesAfterCommit(quiet, group, output))
      .map(({ name }) => ({
        rule: 'commit-before-write',
        clientId: output.lasting[0]?.request.clientId ?? null,
        message:
          `the commits of group ${name} come before the writes of ${nameOf(output.client)} to topic ${output.topic}, ` +
          'so a crash between the two loses a message; commit only once the write is acknowledged',
      })),
  );
}

/** Whether a write arrives while every message that was delivered is committed. */
function writesAfterCommit(quiet: Account, group: Group, { lasting }: Output): boolean {
  const commits = group.requests.filter((request) => request.api === 'OffsetCommit' && succeeded(request));
  const marks: { at: number; key?: string; end?: number; offset?: number }[] = [
    ...quiet.inputOf(group).map(({ at, topic, partition, to }) => ({ at, key: `${topic} ${partition}`, end: to })),
    ...commits.flatMap(({ answeredAt: at, commits: each }) =>
      each.map(({ topic, partition, offset }) => ({ at, key: `${quiet.topicLabel(topic)} ${partition}`, offset })),
    ),
    ...lasting.flatMap(({ request }) => (textIn(request, 'transactionalId') === '' ? [{ at: request.at }] : [])),
  ];
  const open = new Map<string, number>();
  for (const { key, end, offset = 0 } of marks.sort((one, other) => one.at - other.at)) {
    if (key === undefined) {
      if (open.size === 0) return true;
    } else if (end !== undefined) open.set(key, end);
    else if (offset >= (open.get(key) ?? 0)) open.delete(key);
  }
  return false;
}
