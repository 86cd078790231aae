/** What became of the consumer that a fault has struck, and of its group. */
import type { ClientRequest } from '../../broker/host-messages.js';
import { isCommit, isLeave, isSignOfLife, succeeded } from '../traffic.js';
import { counted, seconds } from '../words.js';
import { distinctIn, keyOf, type Account, type Group } from './account.js';
import { append, capital, nameOf, NOTICEABLE_MS, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';
import { depthsOf } from './repetitions.js';
import { behindOf } from './sources.js';

const KEEP_POLLING =
  'Do not let a failed commit end the consumer. Keep polling, so that it joins again: the next commit covers the same messages.';

export function ofReads(comparison: Comparison): Evidence[] {
  const { run, hit } = comparison;
  const group = hit.group === null ? undefined : run.groups.get(run.groupLabel(hit.group));
  const ofGroup =
    group === undefined
      ? []
      : [...refusedCommits(comparison, group), ...skipped(comparison, group), ...fateOf(comparison, group)];
  return [...ofGroup, ...outOfRange(comparison), ...stuckAtTombstone(comparison), ...unread(comparison)];
}

function refusedCommits({ hit }: Comparison, { name, requests }: Group): Evidence[] {
  const errors = requests.flatMap((request) =>
    request.at >= hit.at && isCommit(request) ? (request.error ?? []) : [],
  );
  const text = `${counted(errors.length, 'commit')} of group ${name} got ${[...new Set(errors)].join(' and ')}.`;
  return errors.length === 0 ? [] : [{ kind: 'note', text }];
}

function isDoneCommit(request: ClientRequest): boolean {
  return isCommit(request) && succeeded(request);
}

/** The group has committed past messages that none of its members got. */
function skipped(comparison: Comparison, group: Group): Evidence[] {
  const { run, quiet, earlier, remedy } = comparison;
  const readIn = (account: Account): number => {
    const own = account.groups.get(group.name);
    const input = own === undefined ? [] : account.inputOf(own);
    const topics = [...new Set(input.map(({ topic }) => topic))];
    return topics.reduce((count, name) => count + (depthsOf(input.filter(({ topic }) => topic === name))[0] ?? 0), 0);
  };
  const count = Math.min(readIn(quiet), readIn(earlier)) - readIn(run);
  if (count <= 0 || behindOf(comparison, group.name, 'committed') > 0) return [];
  return [
    {
      kind: 'harm',
      text: `Group ${group.name} committed past ${counted(count, 'message')} that it never got.`,
      remedy,
    },
  ];
}

function fateOf(comparison: Comparison, group: Group): Evidence[] {
  const { hit, quiet } = comparison;
  const behind = behindOf(comparison, group.name, 'committed');
  if (behind === 0) {
    const text = `Group ${group.name} committed as much as without the fault, so look at what the service did with its messages.`;
    return (quiet.groups.get(group.name)?.committed.size ?? 0) > 0 ? [{ kind: 'note', text }] : [];
  }
  const refused = group.requests.find(
    (request) => request.fault === hit.faultId && isCommit(request) && request.error !== null,
  );
  const later = group.requests.filter(({ at, fault }) => at >= hit.at && fault !== hit.faultId);
  const consumer = `${refused ? `after its commit got ${String(refused.error)}, ` : ''}the consumer of group ${group.name}`;
  const [kind, fate, remedy] = courseOf(comparison, group, later, refused !== undefined);
  return [{ kind, text: `${capital(consumer)} ${fate}, with ${counted(behind, 'message')} uncommitted.`, remedy }];
}

type Fate = [Evidence['kind'], string, string?];

/** For a group that is behind. `later`: its requests after the hit. */
function courseOf(comparison: Comparison, group: Group, later: readonly ClientRequest[], wasRefused: boolean): Fate {
  const { hit, hasHung } = comparison;
  const hasDoneAll = behindOf(comparison, group.name, 'attempted') === 0;
  const active = later.filter((request) => isSignOfLife(request) || isCommit(request));
  const activeAt = active.at(-1)?.at;
  if (activeAt === undefined) {
    const fate = later.some(isLeave) ? 'left the group and never returned' : 'sent nothing more';
    // It also ends there if that was its last commit, or if the test has closed it.
    if (!wasRefused) return [hasHung ? 'harm' : 'doubt', fate];
    return hasHung || !hasDoneAll ? ['harm', fate, KEEP_POLLING] : ['doubt', fate];
  }
  const commits = later.filter(isCommit);
  const failed = commits.slice(commits.findLastIndex(succeeded) + 1).filter(({ fault }) => fault === null);
  const { at: failedAt = 0, error = null } = failed.at(-1) ?? {};
  if (failed.length > 1 && failedAt - hit.at > SILENCE_MS)
    return [
      'harm',
      `tried again, but its last ${counted(failed.length, 'commit')} failed, with ${error ?? 'no response'}`,
    ];
  // Some clients send heartbeats from a thread of their own, even if the service has stopped reading.
  if (!hasDoneAll || !wasRefused || later.some(isDoneCommit)) return afterPause(comparison, group, later, activeAt);
  return [
    'delay',
    `${later.some(({ api }) => api === 'JoinGroup') ? 'joined again' : 'stayed in the group'}, but did not repeat that commit`,
  ];
}

/** Only the consumer's own requests show that time has passed for it. */
function afterPause(
  { run, hit, hasHung }: Comparison,
  group: Group,
  later: readonly ClientRequest[],
  activeAt: number,
): Fate {
  const step = later.findLast((request) => isDoneCommit(request) || request.api === 'JoinGroup');
  const movedAt = Math.max(step?.answeredAt ?? 0, run.inputOf(group).at(-1)?.at ?? 0, hit.overAt ?? activeAt);
  const hasLeft = later.some((request) => isLeave(request) && request.at >= activeAt);
  if (activeAt - movedAt > SILENCE_MS)
    return ['harm', `stayed in the group for ${seconds(activeAt - movedAt)}, but never committed again`];
  if (hasHung) return ['harm', hasLeft ? 'left the group and never returned' : 'stopped'];
  return activeAt - hit.at < NOTICEABLE_MS
    ? ['doubt', 'had only begun to recover when its record ends']
    : ['delay', `was still at work ${seconds(activeAt - hit.at)} after the fault began`];
}

function outOfRange({ run, hit, remedy }: Comparison): Evidence[] {
  const fetches = run.traffic.requests.filter(
    ({ api, at, clientId }) => api === 'Fetch' && at >= hit.at && clientId === hit.clientId,
  );
  const first = fetches.findIndex(({ error }) => error === 'OFFSET_OUT_OF_RANGE');
  if (first === -1) return [];
  const later = fetches.slice(first + 1).filter(({ broker }) => broker === fetches[first]?.broker);
  if (later.some(({ delivered }) => delivered.length > 0)) return [];
  const text = `After OFFSET_OUT_OF_RANGE, ${nameOf(run.partyOf(hit).client)} never got the messages that retention had left.`;
  return [{ kind: later.length > 1 ? 'harm' : 'doubt', text, remedy }];
}

function stuckAtTombstone({ run, quiet, hit, remedy }: Comparison): Evidence[] {
  const own = run.traffic.requests.filter(({ clientId }) => clientId === hit.clientId);
  const deliveries = own.flatMap(({ delivered }) => delivered.filter(({ topic }) => topic === hit.subject));
  const commits = own.flatMap((request) => request.commits.filter(({ topic }) => topic === hit.subject));
  const stuck = [...hit.tombstones].filter(
    ([at, offset]) =>
      deliveries.some(({ partition, from, to }) => partition === at && from <= offset && offset < to) &&
      !commits.some((commit) => commit.partition === at && commit.offset > offset),
  );
  const [party, topic] = [keyOf(run.partyOf(hit)), run.topicLabel(hit.subject)];
  const usuallyCommits = [...quiet.groups.values()].some(
    ({ parties, committed }) => parties.has(party) && committed.has(topic),
  );
  if (!usuallyCommits || stuck.length === 0 || (stuck.length < hit.tombstones.size && commits.length > 0)) return [];
  return [{ kind: 'doubt', text: `A tombstone of ${topic} was delivered, and nothing was committed past it.`, remedy }];
}

/** Messages that are in the log, and that a client got only without the fault. */
function unread({ run, quiet, earlier }: Comparison): Evidence[] {
  const keyed = ({ deliveries }: Account): Map<string, Account['deliveries']> => {
    const reads = new Map<string, Account['deliveries']>();
    for (const delivery of deliveries) append(reads, `${delivery.topic} ${keyOf(delivery)}`, delivery);
    return reads;
  };
  const [now, ...before] = [run, quiet, earlier].map(keyed) as [
    ReturnType<typeof keyed>,
    ...ReturnType<typeof keyed>[],
  ];
  const stored = (account: Account, name: string): number =>
    [...account.outputs.values()].reduce(
      (count, { topic, lasting }) => count + (topic === name ? distinctIn(lasting) : 0),
      0,
    );
  return [...(before[0] ?? [])].flatMap(([key, [first]]): Evidence[] => {
    const [got = 0, ...usual] = [now, ...before].map((reads) => depthsOf(reads.get(key) ?? [])[0] ?? 0);
    if (first === undefined || got >= Math.min(...usual) || stored(run, first.topic) < stored(quiet, first.topic))
      return [];
    const text = `${capital(nameOf(first.client))} got ${counted(got, 'message')} from topic ${first.topic}, and ${Math.min(...usual)} without the fault.`;
    return [{ kind: 'note', text }];
  });
}
