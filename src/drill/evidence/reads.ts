/** What consumers got, and what became of them. */
import type { ClientRequest } from '../../broker/host-messages.js';
import {
  isCommit,
  isLeave,
  isSignOfLife,
  laterInGroup,
  succeeded,
  sum,
  type Aftermath,
  type Traffic,
} from '../traffic.js';
import { counted, seconds } from '../words.js';
import { CLEAN_UP_MS, committedIn, hasCommittedAll, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';

export function deliveredAgain({ run, quiet, counterpartOf }: Comparison): Evidence[] {
  const topics = new Set(run.requests.flatMap(({ delivered }) => delivered.map(({ topic }) => topic)));
  return [...topics].flatMap((topic) => {
    const count = repeatedIn(run, topic) - repeatedIn(quiet, counterpartOf(topic));
    if (count <= 0) return [];
    return [{ kind: 'duplicates', text: `${counted(count, 'message', 'was')} delivered again from ${topic}.` }];
  });
}

/** How many deliveries were of a message that some client had already got. */
function repeatedIn({ requests }: Traffic, name: string | undefined): number {
  const ends = new Map<number, number>();
  const deliveries = requests.flatMap(({ delivered }) => delivered.filter(({ topic }) => topic === name));
  return sum(
    deliveries.map(({ partition, from, to }) => {
      const end = ends.get(partition) ?? 0;
      ends.set(partition, Math.max(end, to));
      return Math.max(0, Math.min(end, to) - from);
    }),
  );
}

export function refusedCommits(run: Aftermath): Evidence[] {
  const errors = laterInGroup(run).flatMap((request) => (isCommit(request) ? (request.error ?? []) : []));
  if (errors.length === 0) return [];
  return [
    {
      kind: 'note',
      text: `${counted(errors.length, 'commit', 'was')} refused, with ${[...new Set(errors)].join(' and ')}.`,
    },
  ];
}

/** What became of the disturbed member of a group. */
export function memberFate(comparison: Comparison): Evidence[] {
  const { run } = comparison;
  const { hit } = run;
  if (hit.group === null || hasCommittedAll(comparison)) return [];
  const later = laterInGroup(run).filter(({ fault }) => fault !== hit.faultId);
  const refusal = run.requests.find((request) => request.fault === hit.faultId && isCommit(request))?.error ?? null;
  const consumer = refusal === null ? 'The consumer' : `After its commit got ${refusal}, the consumer`;
  if (hasLeft(run, later, refusal !== null))
    return [{ kind: 'harm', text: `${consumer} left the group and never returned.` }];
  return refusal === null ? [] : afterRefusal(comparison, later, consumer);
}

/** `consumer`: the beginning of the sentence. */
function afterRefusal(comparison: Comparison, later: readonly ClientRequest[], consumer: string): Evidence[] {
  const { run } = comparison;
  const { hit, endedAt } = run;
  const commits = later.filter(isCommit);
  const failed = commits.slice(commits.findLastIndex(succeeded) + 1);
  const error = failed.findLast((commit) => commit.error !== null)?.error ?? 'no response';
  const afterMs = endedAt - hit.at;
  // Some clients send heartbeats from a thread of their own, even if the service has stopped reading.
  const hasDoneAll = committedIn(run, 'refused too') >= committedIn(comparison.quiet);
  if (hasDoneAll && endedAt - (commits.at(-1)?.at ?? hit.at) > CLEAN_UP_MS && later.some(isSignOfLife)) {
    return [{ kind: 'delay', text: `${consumer} stayed in the group, but did not repeat that commit.` }];
  }
  if (failed.length > 1)
    return [
      {
        kind: 'harm',
        text: `${consumer} tried again, but its last ${counted(failed.length, 'commit')} failed, with ${error}.`,
      },
    ];
  if (later.some(isDoneCommit)) return [];
  return [{ kind: 'harm', text: `${consumer} never committed again, and the test ended ${seconds(afterMs)} later.` }];
}

function isDoneCommit(request: ClientRequest): boolean {
  return isCommit(request) && succeeded(request);
}

/** `later`: the group's requests after the hit. `wasRefused`: the member knows of the fault. */
function hasLeft({ hit, endedAt }: Aftermath, later: readonly ClientRequest[], wasRefused: boolean): boolean {
  const aliveAt = later.findLast((request) => isSignOfLife(request) || isDoneCommit(request))?.at;
  const leave = later.find((request) => isLeave(request) && request.at >= (aliveAt ?? 0));
  if (leave === undefined) return endedAt - (aliveAt ?? hit.at) > SILENCE_MS;
  return endedAt - leave.at > CLEAN_UP_MS || (wasRefused && aliveAt === undefined);
}

export function stuckAtTombstone({ requests, hit }: Aftermath): Evidence[] {
  const own = requests.filter(({ clientId }) => clientId === hit.clientId);
  const deliveries = own.flatMap(({ delivered }) => delivered.filter(({ topic }) => topic === hit.subject));
  const commits = own.flatMap((request) => request.commits.filter(({ topic }) => topic === hit.subject));
  const stuck = [...hit.tombstones].filter(
    ([at, offset]) =>
      deliveries.some(({ partition, from, to }) => partition === at && from <= offset && offset < to) &&
      !commits.some((commit) => commit.partition === at && commit.offset > offset),
  );
  if (stuck.length === 0 || (stuck.length < hit.tombstones.size && commits.length > 0)) return [];
  return [{ kind: 'note', text: `A tombstone of ${hit.subject} was delivered, and nothing was committed past it.` }];
}
