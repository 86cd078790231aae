/**
 * The finding `commit-before-write`: in both quiet runs, a client writes although all its input is already committed.
 */
import type { Finding } from '../../broker/findings/findings.js';
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import { isCommit, isLeave, isTransactional, succeeded } from '../recording.js';
import { append, keyOf, type Account, type Group } from './account.js';
import { nameOf, NOTICEABLE_MS } from './comparison.js';

/** What one client has written to one topic, outside transactions. */
interface Output {
  readonly topic: string;
  readonly requests: readonly [ClientRequest, ...ClientRequest[]];
}

export function earlyCommits(quiet: readonly [Account, Account]): Finding[] {
  const before = new Set(earlyCommitsIn(quiet[0]).map(({ message }) => message));
  return earlyCommitsIn(quiet[1]).filter(({ message }) => before.has(message));
}

/** With two groups of one id at work, the record does not show whose message a write comes from. */
function earlyCommitsIn(quiet: Account): Finding[] {
  const spans = [...quiet.groups.values()].map((group) => ({ group, ...spanOf(group) }));
  const outputs = new Map<Group, Output[]>();
  for (const output of outputsOf(quiet)) {
    const [first] = output.requests;
    const [own, other] = spans.filter(
      ({ group, from, to }) =>
        from <= first.at &&
        first.at <= to &&
        !group.committed.has(output.topic) &&
        group.includes(quiet.partyOf(first)),
    );
    if (own !== undefined && other === undefined) append(outputs, own.group, output);
  }
  return [...outputs].flatMap(([group, own]) =>
    writtenAfterCommits(quiet, group, own).map(({ topic, requests: [first] }) => ({
      rule: 'commit-before-write',
      clientId: first.clientId,
      message:
        `the commits of group ${group.name} come before the writes of ${nameOf(quiet.partyOf(first).client)} to topic ${topic}, ` +
        'so a crash between the two loses a message; commit only once the write is acknowledged',
    })),
  );
}

/** From its first delivery until shortly after its last commit. */
function spanOf({ requests, input }: Group): { from: number; to: number } {
  const committedAt = requests.findLast(isCommit)?.at ?? -Infinity;
  const leftAt = requests.find((request) => isLeave(request) && request.at >= committedAt)?.at ?? Infinity;
  const from = Math.min(...[...input.values()].map(([first]) => first?.at ?? Infinity));
  return { from, to: Math.max(committedAt, Math.min(leftAt - 1, committedAt + NOTICEABLE_MS)) };
}

function outputsOf(account: Account): Output[] {
  return [...account.stored].flatMap(([topic, messages]) => {
    const byClient = new Map<string, ClientRequest[]>();
    for (const write of new Set(messages.map((message) => message.write))) {
      if (!isTransactional(write)) append(byClient, keyOf(account.partyOf(write.request)), write.request);
    }
    return [...byClient.values()].flatMap(([first, ...rest]): Output[] =>
      first ? [{ topic, requests: [first, ...rest] }] : [],
    );
  });
}

/** The outputs with a write that arrives while every message that was delivered is committed. */
function writtenAfterCommits({ locate }: Account, { requests, input }: Group, outputs: readonly Output[]): Output[] {
  const commits = requests.filter((request) => request.api === 'OffsetCommit' && succeeded(request));
  const marks: { at: number; log?: number; to?: number; position?: number; output?: Output }[] = [
    ...[...input.values()].flat(),
    ...commits.flatMap(({ answeredAt: at, commits: all }) => all.map((c) => ({ at, ...locate(c, c.offset, at) }))),
    ...outputs.flatMap((output) => output.requests.map(({ at }) => ({ at, output }))),
  ];
  const open = new Map<number, number>();
  const found = new Set<Output>();
  for (const { log = 0, to, position = 0, output } of marks.sort((one, other) => one.at - other.at)) {
    if (output !== undefined) {
      if (open.size === 0) found.add(output);
    } else if (to !== undefined) open.set(log, to);
    else if (position >= (open.get(log) ?? 0)) open.delete(log);
  }
  return [...found];
}
