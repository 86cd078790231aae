/** Which group's input leads to which output. The record shows only times and names, so a tie needs both to fit. */
import type { Finding } from '../../broker/findings.js';
import { isCommit, isLeave, isTransactional, succeeded, sum, type Write } from '../traffic.js';
import { append, depthsOf, keyOf, type Account, type Group, type Output } from './account.js';
import { nameOf, NOTICEABLE_MS, type Comparison } from './comparison.js';

/** The returned function finds the groups that were at work when an output began, and do not read it. */
function createTies({ groups }: Account, slackMs: number): (output: Output) => Group[] {
  const spans = [...groups.values()].map((group) => {
    const committedAt = group.requests.findLast(isCommit)?.at ?? -Infinity;
    const leftAt = group.requests.find((request) => isLeave(request) && request.at >= committedAt)?.at ?? Infinity;
    const from = Math.min(...[...group.input.values()].map(([first]) => first?.at ?? Infinity));
    return { group, from, to: Math.max(committedAt, Math.min(leftAt - 1, committedAt + slackMs)) };
  });
  return ({ lasting: [first], topic }) => {
    const at = first?.request.at ?? -Infinity;
    return spans.flatMap(({ group, from, to }) => (from <= at && at <= to && !group.committed.has(topic) ? group : []));
  };
}

/** `service`: the listener of the service, whose clients are one program whatever their ids. */
function isOwn({ parties }: Group, output: Output, service: string | null): boolean {
  const isOfService = output.listener === service && [...parties].some((key) => key.startsWith(`${service} `));
  return isOfService || parties.has(keyOf(output));
}

/** How many more messages the topic has than in the quiet run. */
function growthOf({ run, quiet, hit }: Comparison, topic: string): number {
  const tombstones = topic === run.topicLabel(hit.subject) ? hit.tombstones.size : 0;
  return (run.sizes.get(topic) ?? 0) + tombstones - (quiet.sizes.get(topic) ?? 0);
}

/** How many more messages than in the quiet run the group has left uncommitted. */
export function behindOf(comparison: Comparison, name: string, which: 'committed' | 'attempted'): number {
  const own = comparison.run.groups.get(name)?.[which];
  const usual = [...(comparison.quiet.groups.get(name)?.committed ?? [])];
  return sum(usual.map(([topic, count]) => Math.max(0, count + growthOf(comparison, topic) - (own?.get(topic) ?? 0))));
}

/** It has committed all that it gets without the fault, where a commit at intervals may not, and any copies besides. */
function hasFinished(comparison: Comparison, { name, input, committed }: Group): boolean {
  const done = comparison.run.groups.get(name)?.committed;
  return [...input].every(([topic, deliveries]) => {
    const usual = Math.max(committed.get(topic) ?? 0, depthsOf(deliveries)[0] ?? 0);
    return (done?.get(topic) ?? 0) >= usual + Math.max(0, growthOf(comparison, topic));
  });
}

/** `done` says that the groups whose input leads to an output have finished, or is empty. `isSure`: not only times tie them. */
export type Sources = (key: string) => { readonly done: string; readonly isSure: boolean };

export function createFinishedSources(comparison: Comparison): Sources {
  const { run, quiet, earlier, hit } = comparison;
  const [service, slackMs] = hit.ended.length > 0 ? [hit.listener, NOTICEABLE_MS] : [null, 0];
  const [tiesOf, earlierTiesOf] = [createTies(quiet, slackMs), createTies(earlier, slackMs)];
  const struck = hit.group === null ? null : run.groupLabel(hit.group);
  const finished = new Set([...quiet.groups.values()].filter((group) => hasFinished(comparison, group)));
  return (key) => {
    const [output, before] = [quiet.outputs.get(key), earlier.outputs.get(key)];
    if (output === undefined || before === undefined) return { done: '', isSure: false };
    const steady = new Set(earlierTiesOf(before).map(({ name }) => name));
    const tied = tiesOf(output).filter(({ name }) => steady.has(name));
    const own = tied.filter((group) => isOwn(group, output, service));
    const groups = own.length > 0 ? own : tied.filter(({ name }) => name === struck);
    const [first] = groups.every((group) => finished.has(group)) ? groups : [];
    const done = first ? `group ${first.name} committed all its input as done` : '';
    return { done, isSure: own.length > 0 && first !== undefined };
  };
}

/** A finding for each client that, in both quiet runs, writes although all its input is already committed. */
export function earlyCommits(quiet: readonly [Account, Account], service: string | null): Finding[] {
  const before = new Set(earlyCommitsIn(quiet[0], service).map(({ message }) => message));
  return earlyCommitsIn(quiet[1], service).filter(({ message }) => before.has(message));
}

/** With two groups of one id at work, the record does not show whose message a write comes from. */
function earlyCommitsIn(quiet: Account, service: string | null): Finding[] {
  const [tiesOf, outputs] = [createTies(quiet, NOTICEABLE_MS), new Map<Group, Output[]>()];
  for (const output of quiet.outputs.values()) {
    const [group, other] = tiesOf(output).filter((each) => isOwn(each, output, service));
    if (group !== undefined && other === undefined) append(outputs, group, output);
  }
  return [...outputs].flatMap(([group, own]) =>
    writtenAfterCommits(quiet, group, own).map(({ client, topic, lasting }) => ({
      rule: 'commit-before-write',
      clientId: lasting[0]?.request.clientId ?? null,
      message:
        `the commits of group ${group.name} come before the writes of ${nameOf(client)} to topic ${topic}, ` +
        'so a crash between the two loses a message; commit only once the write is acknowledged',
    })),
  );
}

/** The outputs with a write that arrives while every message that was delivered is committed. */
function writtenAfterCommits({ locate }: Account, { requests, input }: Group, outputs: readonly Output[]): Output[] {
  const commits = requests.filter((request) => request.api === 'OffsetCommit' && succeeded(request));
  const plain = ({ lasting }: Output): Write[] => lasting.filter((write) => !isTransactional(write));
  const marks: { at: number; log?: number; to?: number; position?: number; output?: Output }[] = [
    ...[...input.values()].flat(),
    ...commits.flatMap(({ answeredAt: at, commits: all }) => all.map((c) => ({ at, ...locate(c, c.offset, at) }))),
    ...outputs.flatMap((output) => plain(output).map(({ request }) => ({ at: request.at, output }))),
  ];
  const [open, found] = [new Map<number, number>(), new Set<Output>()];
  for (const { log = 0, to, position = 0, output } of marks.sort((one, other) => one.at - other.at)) {
    if (output !== undefined) {
      if (open.size === 0) found.add(output);
    } else if (to !== undefined) open.set(log, to);
    else if (position >= (open.get(log) ?? 0)) open.delete(log);
  }
  return [...found];
}
