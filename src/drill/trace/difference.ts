/**
 * Finds the first event after the fault that the quiet run did not have. It counts messages per topic, and never
 * requests, partitions, times or each group member's share, since those differ by chance.
 */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { counted } from '../../base/text/words.ts';
import { add } from '../evidence/account.ts';
import { createLabeller, labelOf } from '../places/names.ts';
import type { Namings } from '../plan/plan.ts';
import {
  lastingWrites,
  succeeded,
  textIn,
  writesOf,
  type Aftermath,
  type Hit,
  type Recording,
  type Write,
} from '../recording.ts';
import { EPOCH_HEARTBEATS } from '../../kafka/protocol/member-apis.ts';
import { errorOf, momentOf } from './events.ts';

export interface Difference {
  readonly text: string;
  /** The request that shows it. If the run lacks something, this is a request of the quiet run. */
  readonly request: ClientRequest;
  /** The time in the run with the fault. */
  readonly at: number;
}

/** The counted actions, each with its phrase for the report. `what` is a number of messages. */
const ACTIONS = {
  doubled: (what: string, name: string) => `wrote ${what} to topic ${name} once too often`,
  resent: (what: string, name: string) => `sent ${what} to topic ${name} again`,
  redelivered: (what: string, name: string) => `received ${what} of topic ${name} again`,
  written: (what: string, name: string) => `wrote ${what} to topic ${name}`,
  delivered: (what: string, name: string) => `received ${what} of topic ${name}`,
  committed: (what: string, name: string) => `committed ${what} of topic ${name}`,
  joined: (_: string, name: string) => `joined group ${name}`,
  refused: (_: string, name: string) => `got ${name}`,
};

/** The actions of which a run can have too few. */
const LACKS: Partial<Record<Action, string>> = {
  written: 'written to',
  delivered: 'delivered from',
  committed: 'committed in',
};

/** These actions are counted per client. All other actions are counted across clients. */
const OF_ONE_CLIENT: readonly Action[] = ['doubled', 'resent', 'redelivered', 'refused'];

type Action = keyof typeof ACTIONS;

interface Run {
  readonly recording: Recording & { readonly hit?: Hit };
  /** Maps a topic name to its label. */
  readonly label: (name: string) => string;
  readonly writes: readonly Write[];
  /** How often each message was sent, by the label of its topic and its digest. */
  readonly copies: ReadonlyMap<string, number>;
}

interface Count {
  readonly action: Action;
  readonly name: string;
  readonly request: ClientRequest;
  readonly amount: number;
}

interface Tally extends Count {
  /** The same in all runs. */
  readonly key: string;
  /** The running total, including this tally. */
  readonly total: number;
  /** The total depends on timing or batching, so it only matters whether there is any. */
  readonly isRough: boolean;
}

export function firstDifference(run: Aftermath, quiet: Recording, namings: Namings): Difference | null {
  const faulty = runOf(run, namings);
  const usualRun = runOf(quiet, namings);
  // Many tests write the same message several times, so only copies beyond the quiet run's count are duplicates.
  const usualCopies = (message: string): number =>
    faulty.copies.has(message) ? (usualRun.copies.get(message) ?? 1) : 1;
  const ours = talliesOf(faulty, namings, usualCopies);
  const theirs = talliesOf(usualRun, namings, usualCopies);
  const lastOf = (tallies: Tally[]): Map<string, Tally> => new Map(tallies.map((tally) => [tally.key, tally]));
  const ourLast = lastOf(ours);
  const theirLast = lastOf(theirs);
  const exceeds = ({ key, total, isRough }: Tally, others: Map<string, Tally>): boolean =>
    total > (others.get(key)?.total ?? 0) && !(isRough && others.has(key));

  const extra = ours.find((tally) => momentOf(tally.request) >= run.hit.at && exceeds(tally, theirLast));
  if (extra !== undefined) return excessOf(extra, theirLast.get(extra.key)?.total);
  const missing = theirs.find((tally) => tally.action in LACKS && exceeds(tally, ourLast));
  if (missing === undefined) return null;
  const last = ourLast.get(missing.key);
  const lack = `${counted(last?.total ?? 0, 'message', 'was')} ${LACKS[missing.action] ?? ''} topic ${(last ?? missing).name}`;
  return {
    text: `${lack}, against ${theirLast.get(missing.key)?.total ?? 0} in the quiet run.`,
    request: missing.request,
    at: Math.max(run.hit.at, last === undefined ? 0 : momentOf(last.request)),
  };
}

function excessOf({ action, name, amount, total, request }: Tally, usual: number | undefined): Difference {
  const contrast =
    usual === undefined
      ? 'did not happen in the quiet run'
      : `makes ${counted(total, action === 'joined' ? 'join' : 'message')}, against ${usual} in the quiet run`;
  const text = `${clientOf(request)} ${ACTIONS[action](counted(amount, 'message'), name)}, which ${contrast}.`;
  return { text, request, at: momentOf(request) };
}

function clientOf({ clientId }: ClientRequest): string {
  return clientId === null || clientId === '' ? 'A client without an id' : `Client ${clientId}`;
}

function runOf(recording: Recording & { readonly hit?: Hit }, namings: Namings): Run {
  const label = createLabeller(namings.topic);
  for (const { name } of recording.topics) label(name);
  const writes = writesOf(recording);
  const copies = new Map<string, number>();
  for (const { topic, digests } of writes) for (const digest of digests) add(copies, `${label(topic)} ${digest}`, 1);
  return { recording, label, writes, copies };
}

/** Sorted by time. `usualCopies`: how often a message may be written before that is a repetition. */
function talliesOf(run: Run, namings: Namings, usualCopies: (message: string) => number): Tally[] {
  const totals = new Map<string, number>();
  // Find the topics with transactional writes, in which markers take up offsets too.
  const marked = new Set(
    run.writes.filter(({ request }) => textIn(request, 'transactionalId') !== '').map(({ topic }) => topic),
  );
  const labelled = ({ action, name, request }: Count): string => {
    const who = OF_ONE_CLIENT.includes(action)
      ? labelOf(namings.client, request.clientId ?? '')
      : labelOf(namings.group, textIn(request, 'groupId'));
    return action === 'joined' ? who : `${action === 'refused' ? name : run.label(name)} ${who}`;
  };
  return [...writesIn(run, usualCopies), ...readsIn(run.recording), ...problemsIn(run.recording)]
    .filter(({ amount }) => amount > 0)
    .sort((one, other) => momentOf(one.request) - momentOf(other.request))
    .map((count) => {
      const { action, name, request, amount } = count;
      const key = `${action} ${labelled(count)}`;
      const isRough = action === 'refused' || (marked.has(name) && (action === 'delivered' || action === 'committed'));
      return { action, name, request, amount, key, total: add(totals, key, amount), isRough };
    });
}

function* writesIn({ recording, label, writes }: Run, usualCopies: (message: string) => number): Generator<Count> {
  const lasting = lastingWrites(recording).map(([first]) => first);
  for (const action of ['doubled', 'resent'] as const) {
    const copies = new Map<string, number>();
    for (const { topic, digests, request } of action === 'doubled' ? lasting : writes) {
      const messages = digests.map((digest) => `${label(topic)} ${digest}`);
      const repeated = messages.filter((message) => {
        const copy = add(copies, message, 1);
        return copy > 1 && copy > usualCopies(message);
      });
      yield { action, name: topic, request, amount: repeated.length };
    }
  }
  for (const { topic, count, request } of lasting) yield { action: 'written', name: topic, request, amount: count };
}

function* readsIn({ requests }: Recording): Generator<Count> {
  /** The latest offsets without a gap that each client has received. */
  const received = new Map<string, { from: number; to: number }>();
  const committed = new Map<string, number>();
  for (const request of requests) {
    for (const { topic, partition, from, to } of request.delivered) {
      const key = `${topic} ${partition} ${request.listener} ${request.clientId ?? ''}`;
      const had = received.get(key) ?? { from, to: from };
      const overlap = Math.min(to, had.to) - Math.max(from, had.from);
      received.set(key, overlap < 0 ? { from, to } : { from: Math.min(from, had.from), to: Math.max(to, had.to) });
      yield { action: 'redelivered', name: topic, request, amount: overlap };
      yield { action: 'delivered', name: topic, request, amount: to - from };
    }
    for (const { topic, partition, offset } of request.commits.filter(({ error }) => error === null)) {
      const key = `${topic} ${partition} ${textIn(request, 'groupId')}`;
      const before = committed.get(key) ?? 0;
      committed.set(key, Math.max(before, offset));
      yield { action: 'committed', name: topic, request, amount: offset - before };
    }
  }
}

/** Yields the errors of a run, except those that the fault itself injected. */
function* problemsIn({ requests }: Recording): Generator<Count> {
  for (const request of requests) {
    const { api, fault, closed } = request;
    const error = errorOf(request);
    if (error !== null && !closed && fault === null)
      yield { action: 'refused', name: `${error} for ${api}`, request, amount: 1 };
    const isJoin = api === 'SyncGroup' || (EPOCH_HEARTBEATS.includes(api) && request.request['memberEpoch'] === 0);
    if (isJoin && succeeded(request)) yield { action: 'joined', name: textIn(request, 'groupId'), request, amount: 1 };
  }
}
