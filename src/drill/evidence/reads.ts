/** What became of the consumer that a fault has struck, and of its group. */
import type { ClientRequest } from '../../broker/host-messages.js';
import { EPOCH_HEARTBEATS, isCommit, isCompacted, isLeave, isSignOfLife, succeeded, sum } from '../traffic.js';
import { counted, seconds } from '../words.js';
import { depthsOf, keyOf, type Account, type Group } from './account.js';
import {
  capital,
  errorOfBystander,
  nameOf,
  NOTICEABLE_MS,
  SILENCE_MS,
  type Comparison,
  type Evidence,
} from './comparison.js';
import { behindOf } from './sources.js';

const KEEP_POLLING =
  'If the failed commit has ended the consumer, keep polling instead, so that it joins again: the next commit covers the same messages.';

export function ofReads(comparison: Comparison): Evidence[] {
  const { run, quiet, hit } = comparison;
  const group = hit.group === null ? undefined : run.groups.get(run.groupLabel(hit.group));
  const ofGroup = [refusedCommits, skipped, fateOf].flatMap((find) => (group ? find(comparison, group) : []));
  const ofOthers = [...quiet.groups.keys()].flatMap((name): Evidence[] => {
    const behind = name !== group?.name && run.groups.has(name) ? behindOf(comparison, name, 'committed') : 0;
    return behind > 0 ? [{ kind: 'note', text: `Group ${name} left ${counted(behind, 'message')} uncommitted.` }] : [];
  });
  return [...ofGroup, ...outOfRange(comparison), ...stuckAtTombstone(comparison), ...ofOthers];
}

function refusedCommits({ hit }: Comparison, { name, requests }: Group): Evidence[] {
  const errors = requests.flatMap((each) => (each.at >= hit.at && isCommit(each) ? (each.error ?? []) : []));
  const text = `${counted(errors.length, 'commit')} of group ${name} got ${[...new Set(errors)].join(' and ')}.`;
  return errors.length === 0 ? [] : [{ kind: 'note', text }];
}

function isJoin({ api, request }: ClientRequest): boolean {
  return api === 'JoinGroup' || (EPOCH_HEARTBEATS.includes(api) && request['memberEpoch'] === 0);
}

/** The group has committed past messages that none of its members got, and that compaction cannot have removed. */
function skipped({ run, quiet, earlier, remedy }: Comparison, { name }: Group): Evidence[] {
  const compacted = new Set(run.traffic.topics.filter(isCompacted).map((topic) => run.topicLabel(topic.name)));
  const passedIn = (account: Account): number => {
    const { committed, input } = account.groups.get(name) ?? {};
    // A group that begins at the end passes messages in every run, but may end a quiet one before it commits.
    const passed = [...(input ?? [])].map(([topic, deliveries]) => {
      const end = Math.max(committed?.get(topic) ?? 0, account === run ? 0 : (account.sizes.get(topic) ?? 0));
      return compacted.has(topic) ? 0 : Math.max(0, end - (depthsOf(deliveries)[0] ?? 0));
    });
    return sum(passed);
  };
  const count = passedIn(run) - Math.max(passedIn(quiet), passedIn(earlier));
  const text = `Group ${name} committed past ${counted(count, 'message')} that it never got.`;
  return count > 0 ? [{ kind: 'harm', text, remedy }] : [];
}

function fateOf(comparison: Comparison, group: Group): Evidence[] {
  const { hit, quiet } = comparison;
  const behind = behindOf(comparison, group.name, 'committed');
  if (behind === 0) {
    const text = `Group ${group.name} is not behind with its commits, so look at what the service did with its messages.`;
    return (quiet.groups.get(group.name)?.committed.size ?? 0) > 0 ? [{ kind: 'note', text }] : [];
  }
  const refused = group.requests.findLast((each) => each.fault !== null && isCommit(each) && each.error !== null);
  const later = group.requests.filter(({ at, fault }) => at >= (refused ?? hit).at && fault === null);
  const consumer = `${refused ? `after its commit got ${String(refused.error)}, ` : ''}the consumer of group ${group.name}`;
  const [kind, fate, remedy] = endOf(comparison, later, refused?.at) ?? courseOf(comparison, group, later, refused?.at);
  return [{ kind, text: `${capital(consumer)} ${fate}, with ${counted(behind, 'message')} uncommitted.`, remedy }];
}

const isActive = (request: ClientRequest): boolean => isSignOfLife(request) || isCommit(request);

type Fate = [Evidence['kind'], string, (string | undefined)?];

/** For a group that is behind. `later`: its requests after the hit, and after the last commit that the fault refused. */
function endOf(comparison: Comparison, later: ClientRequest[], refusedAt?: number): Fate | null {
  const { hit } = comparison;
  if (!later.some(isActive)) return silenceOf(comparison, later, refusedAt !== undefined);
  const commits = later.filter(isCommit);
  const [last, ...failed] = commits.slice(commits.findLastIndex(succeeded) + 1).reverse();
  if (last === undefined || failed.length === 0 || last.at - hit.at <= SILENCE_MS) return null;
  return ['harm', `tried again, but its last ${failed.length + 1} commits failed, with ${last.error ?? 'no response'}`];
}

/** It also ends there if that was its last commit, or if the test has closed it, perhaps after an error of its own. */
function silenceOf(comparison: Comparison, later: ClientRequest[], wasRefused: boolean): Fate {
  const fate = later.some(isLeave) ? 'left the group and never returned' : 'sent nothing more';
  const isAlone = comparison.hasHung || errorOfBystander(comparison) === undefined;
  return [comparison.hasHung ? 'harm' : 'doubt', fate, wasRefused && isAlone ? KEEP_POLLING : undefined];
}

function courseOf(comparison: Comparison, group: Group, later: ClientRequest[], refusedAt?: number): Fate {
  const activeAt = later.findLast(isActive)?.at ?? 0;
  // Some clients send heartbeats from a thread of their own, even if the service has stopped reading.
  const hasDoneAll = !later.some(isCommit) && behindOf(comparison, group.name, 'attempted') === 0;
  if (!hasDoneAll || refusedAt === undefined) return afterPause(comparison, group, later, activeAt);
  if (later.some(isJoin)) return ['delay', 'joined again, but did not repeat that commit'];
  const kind = activeAt - refusedAt < NOTICEABLE_MS ? 'doubt' : 'delay';
  return [kind, 'stayed in the group, but did not repeat that commit'];
}

/** Only the consumer's own requests show that time has passed for it. */
function afterPause({ hit, hasHung }: Comparison, { input }: Group, later: ClientRequest[], activeAt: number): Fate {
  const step = later.findLast((request) => (isCommit(request) && succeeded(request)) || isJoin(request));
  const readAt = [...input.values()].map((deliveries) => deliveries.at(-1)?.at ?? 0);
  const movedAt = Math.max(step?.answeredAt ?? 0, ...readAt, hit.overAt ?? activeAt);
  const hasLeft = later.some((request) => isLeave(request) && request.at >= activeAt);
  if (activeAt - movedAt > SILENCE_MS)
    return ['harm', `stayed in the group for ${seconds(activeAt - movedAt)}, but never committed again`];
  if (hasHung) return ['harm', hasLeft ? 'left the group and never returned' : 'stopped'];
  if (activeAt - hit.at < NOTICEABLE_MS) return ['doubt', 'had only begun to recover when its record ends'];
  return ['delay', `was still at work ${seconds(activeAt - hit.at)} after the fault began`];
}

function ofStruckClient({ traffic }: Account, hit: Comparison['hit']): ClientRequest[] {
  return traffic.requests.filter(({ clientId, listener }) => clientId === hit.clientId && listener === hit.listener);
}

function outOfRange({ run, hit, remedy }: Comparison): Evidence[] {
  const fetches = ofStruckClient(run, hit).filter(({ api, at }) => api === 'Fetch' && at >= hit.at);
  const first = fetches.findIndex(({ error }) => error === 'OFFSET_OUT_OF_RANGE');
  if (first === -1) return [];
  const { at, connection, broker } = fetches[first] as ClientRequest;
  const later = fetches.slice(first + 1).filter((each) => each.broker === broker);
  if (later.some(({ delivered }) => delivered.length > 0)) return [];
  const text = `After OFFSET_OUT_OF_RANGE, ${nameOf(run.partyOf(hit).client)} never got the messages that retention had left.`;
  const hasWaited = later.some((each) => each.connection === connection && each.at - at > NOTICEABLE_MS);
  return [{ kind: hasWaited ? 'harm' : 'doubt', text, remedy }];
}

function stuckAtTombstone({ run, quiet, hit, remedy }: Comparison): Evidence[] {
  const own = ofStruckClient(run, hit);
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
