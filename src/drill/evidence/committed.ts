/** The account of what each group has committed: messages that it skipped, and those that it left unfinished. */
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import { counted } from '../../text/words.js';
import { SERVICE_LISTENER } from '../service/service.js';
import { finishedBy, isCommit, isJoin, isLeave, isSignOfLife, succeeded, sum, textIn } from '../recording.js';
import { depthsOf, type Account, type Group, type Range } from './account.js';
import type { Balance } from './balance.js';
import {
  errorOfBystander,
  NOTICEABLE_MS,
  SILENCE_MS,
  timeOf,
  usualOf,
  type Comparison,
  type Evidence,
} from './comparison.js';
import { copiesWithin, dueOf } from './delivered.js';
import { REMEDIES } from './remedies.js';

type Balances = ReadonlyMap<string, Balance>;
type Commits = 'committed' | 'attempted';

export function ofCommits(comparison: Comparison, balances: Balances): Evidence[] {
  const { run, quiet, hit } = comparison;
  const struck = hit.group === null ? null : run.groupLabel(hit.group);
  const names = new Set([...run.groups.keys(), ...quiet[0].groups.keys()]);
  return [...names].flatMap((name) => {
    const open = unfinished(comparison, balances, name);
    return [
      ...skipped(comparison, name),
      // Another group is behind also if the test has failed by itself.
      ...open.map((each): Evidence =>
        name === struck || each.kind === 'delay' ? each : { kind: 'short', text: each.text },
      ),
      ...(name === struck ? refusedCommits(comparison, name) : []),
    ];
  });
}

/** The groups that have committed all that they get without the fault. */
export function finishedGroups(comparison: Comparison, balances: Balances): Group[] {
  return [...comparison.run.groups.values()].filter(({ name, committed }) => {
    const topics = [...(comparison.quiet[0].groups.get(name)?.input.keys() ?? [])];
    return topics.every((topic) => {
      const usual = usualOf(comparison, ({ groups }) => sizeOf(groups.get(name)?.input.get(topic)));
      const ranges = committed.get(topic) ?? [];
      return (
        sizeOf(ranges) - copiesWithin(balances.get(topic), ranges) >= Math.max(usual, dueOf(usual, balances.get(topic)))
      );
    });
  });
}

function sizeOf(ranges: readonly Range[] | undefined): number {
  return depthsOf(ranges)[0] ?? 0;
}

/** How many more messages than without the fault lie behind its commits. */
function behindOf(comparison: Comparison, balances: Balances, name: string, which: Commits): number {
  const topics = [...(comparison.quiet[0].groups.get(name)?.committed.keys() ?? [])];
  const counts = topics.map((topic) => {
    const usual = usualOf(comparison, ({ groups }) => sizeOf(groups.get(name)?.committed.get(topic)));
    const ranges = comparison.run.groups.get(name)?.[which].get(topic) ?? [];
    const balance = balances.get(topic);
    return usual === 0 ? 0 : dueOf(usual, balance) - sizeOf(ranges) + copiesWithin(balance, ranges);
  });
  return sum(counts.map((count) => Math.max(0, count)));
}

/** The group has committed past messages that none of its members got, and that compaction cannot have removed. */
function skipped({ run, quiet }: Comparison, name: string): Evidence[] {
  const passedIn = (account: Account): number => {
    const { committed, input = [] } = account.groups.get(name) ?? {};
    const passed = [...input].map(([topic, deliveries]) => {
      // A group that begins at the end passes messages in every run, but may end a quiet one before it commits.
      const written = account === run ? 0 : (account.stored.get(topic)?.length ?? 0);
      const reached = Math.max(written, sizeOf([...(committed?.get(topic) ?? []), ...deliveries]));
      return run.compacted.has(topic) ? 0 : reached - sizeOf(deliveries);
    });
    return sum(passed);
  };
  const count = passedIn(run) - Math.max(...quiet.map(passedIn));
  return count > 0
    ? [{ kind: 'harm', text: `Group ${name} committed past ${counted(count, 'message')} that it never got.` }]
    : [];
}

function refusedCommits({ run, hit }: Comparison, name: string): Evidence[] {
  const requests = run.groups.get(name)?.requests ?? [];
  const errors = requests.flatMap((each) => (each.at >= hit.at && isCommit(each) ? (each.error ?? []) : []));
  const text = `${counted(errors.length, 'commit')} of group ${name} got ${[...new Set(errors)].join(' and ')}.`;
  return errors.length === 0 ? [] : [{ kind: 'note', text }];
}

const isActive = (request: ClientRequest): boolean =>
  isSignOfLife(request) || (isCommit(request) && succeeded(request));

function unfinished(comparison: Comparison, balances: Balances, name: string): Evidence[] {
  const { run, hit } = comparison;
  const behind = behindOf(comparison, balances, name, 'committed');
  if (behind === 0) return [];
  const fact = `Group ${name} left ${counted(behind, 'message')} uncommitted.`;
  const members = membersOf(comparison, name);
  const requests = run.groups.get(name)?.requests ?? [];
  const failed = requests.findLast((each) => isCommit(each) && !succeeded(each) && each.at >= hit.at);
  if (failed === undefined) return [{ kind: 'unfinished', text: `${fact} ${members.sentence}` }];
  const text = `${fact} Its last failed commit got ${failed.error ?? 'no response'}. ${members.sentence}`;
  // Some clients send a heartbeat or two from a thread of their own while the service is crashing.
  const hasGoneOn = requests.some((each) => isActive(each) && each.at > failed.at + (isJoin(each) ? 0 : NOTICEABLE_MS));
  if (members.isGone || !hasGoneOn)
    return [{ kind: 'unfinished', text, remedy: remedyAfter(comparison, failed, members) }];
  // Many clients repeat a refused commit only after another message. The work itself is done.
  const isDone = isDuringFault(hit, failed) && behindOf(comparison, balances, name, 'attempted') === 0;
  return [{ kind: isDone ? 'delay' : 'unfinished', text }];
}

/** An error of the test's own client may have ended the consumer as well, and so may a fault of the service. */
function remedyAfter(
  comparison: Comparison,
  { fault, at }: ClientRequest,
  { isGone, activeAt }: Members,
): string | undefined {
  const isAlone = isGone || (activeAt <= at && errorOfBystander(comparison) === undefined);
  return isAlone && fault !== null && comparison.hit.ended.length === 0 ? REMEDIES.keepPolling : undefined;
}

function isDuringFault({ overAt }: Comparison['hit'], { fault, at }: ClientRequest): boolean {
  return fault !== null || at <= (overAt ?? Infinity) + NOTICEABLE_MS;
}

interface Members {
  readonly sentence: string;
  readonly activeAt: number;
  /** They have been silent for longer than in the quiet runs, or the service has closed its consumer. */
  readonly isGone: boolean;
}

function membersOf(comparison: Comparison, name: string): Members {
  const { run, quiet } = comparison;
  const activeIn = ({ groups }: Account): number => groups.get(name)?.requests.findLast(isActive)?.at ?? -Infinity;
  const silenceIn = (account: Account): number => account.recording.endedAt - activeIn(account);
  const activeAt = activeIn(run);
  if (activeAt === -Infinity) return { sentence: 'It had no member.', activeAt, isGone: true };
  const leave = run.groups.get(name)?.requests.findLast((request) => isLeave(request) && request.at >= activeAt);
  const isSilent = silenceIn(run) > SILENCE_MS + Math.max(...quiet.map(silenceIn));
  const sentence =
    leave === undefined
      ? `The last sign of life of a member came ${timeOf(comparison, activeAt)}.`
      : `Its last member left ${timeOf(comparison, leave.at)}.`;
  return { sentence, activeAt, isGone: isSilent || leave?.listener === SERVICE_LISTENER };
}

/** A share group finishes each message by itself, and only once. */
export function ofShareGroups(comparison: Comparison): Evidence[] {
  const { run, quiet, hit } = comparison;
  const counts = new Map([run, ...quiet].map((account) => [account, finishedIn(account)]));
  return [...(counts.get(quiet[0])?.keys() ?? [])].flatMap((name): Evidence[] => {
    const countIn = (account: Account): number => counts.get(account)?.get(name) ?? 0;
    const open = usualOf(comparison, countIn) - countIn(run);
    if (open <= 0) return [];
    const fact = `Share group ${name} left ${counted(open, 'message')} not accepted or rejected.`;
    if (hit.group === null || run.groupLabel(hit.group) !== name) return [{ kind: 'short', text: fact }];
    const last = run.recording.requests.findLast(
      (each) => each.api === 'ShareFetch' && textIn(each, 'groupId') === hit.group && each.at >= hit.at && !each.fault,
    );
    if (last !== undefined)
      return [{ kind: 'unfinished', text: `${fact} Its last fetch came ${timeOf(comparison, last.at)}.` }];
    return [
      {
        kind: 'unfinished',
        text: `${fact} It fetched nothing after the fault.`,
        remedy: hit.ended.length === 0 ? REMEDIES.keepPolling : undefined,
      },
    ];
  });
}

function finishedIn(account: Account): Map<string, number> {
  const counts = new Map<string, number>();
  for (const request of account.recording.requests.filter(succeeded)) {
    for (const range of finishedBy(request)) {
      const { from, to } = account.rangeOf(range, request.at);
      const name = account.groupLabel(textIn(request, 'groupId'));
      counts.set(name, (counts.get(name) ?? 0) + to - from);
    }
  }
  return counts;
}
