/**
 * Finds the first thing after the fault that the quiet run did not have. It counts messages for each topic, and never
 * requests, partitions or times, since those differ by chance. So does the share of each member of a group.
 */
import type { ClientRequest } from '../../broker/host-messages.js';
import { createLabeller, labelOf } from '../names.js';
import type { Namings } from '../plan.js';
import { lastingWrites, succeeded, textIn, writesOf, type Aftermath, type Hit, type Traffic } from '../traffic.js';
import { counted } from '../words.js';
import { errorOf, momentOf } from './events.js';

export interface Difference {
  readonly text: string;
  /** The request that shows it. If the run lacks something, this is a request of the quiet run. */
  readonly request: ClientRequest;
  /** In the run with the fault. */
  readonly at: number;
}

/** What is counted, in the words for a client that does it. `what` is a number of messages. */
const DEEDS = {
  doubled: (what: string, name: string) => `wrote ${what} to topic ${name} a second time`,
  resent: (what: string, name: string) => `sent ${what} to topic ${name} again`,
  redelivered: (what: string, name: string) => `received ${what} of topic ${name} again`,
  written: (what: string, name: string) => `wrote ${what} to topic ${name}`,
  delivered: (what: string, name: string) => `received ${what} of topic ${name}`,
  committed: (what: string, name: string) => `committed ${what} of topic ${name}`,
  joined: (_: string, name: string) => `joined group ${name}`,
  refused: (_: string, name: string) => `got ${name}`,
};

/** The deeds of which a run can have too few. */
const LACKS: Partial<Record<Deed, string>> = {
  written: 'written to',
  delivered: 'delivered from',
  committed: 'committed in',
};

type Deed = keyof typeof DEEDS;

interface Count {
  readonly deed: Deed;
  readonly name: string;
  readonly request: ClientRequest;
  readonly amount: number;
}

interface Tally extends Count {
  /** The same in all runs. */
  readonly key: string;
  /** Up to and with this one. */
  readonly total: number;
  /** The total depends on timing or batching, so it only matters whether there is any. */
  readonly isRough: boolean;
}

export function firstDifference(run: Aftermath, quiet: Traffic, namings: Namings): Difference | null {
  const [ours, theirs] = [talliesOf(run, namings), talliesOf(quiet, namings)];
  const lastOf = (tallies: Tally[]): Map<string, Tally> => new Map(tallies.map((tally) => [tally.key, tally]));
  const [ourLast, theirLast] = [lastOf(ours), lastOf(theirs)];
  const exceeds = ({ key, total, isRough }: Tally, others: Map<string, Tally>): boolean =>
    total > (others.get(key)?.total ?? 0) && !(isRough && others.has(key));

  const extra = ours.find((tally) => momentOf(tally.request) >= run.hit.at && exceeds(tally, theirLast));
  if (extra !== undefined) {
    const { deed, name, amount, total, request } = extra;
    const usual = theirLast.get(extra.key)?.total;
    const contrast =
      usual === undefined ? 'did not happen in the quiet run' : `makes ${total}, against ${usual} in the quiet run`;
    const text = `${clientOf(request)} ${DEEDS[deed](counted(amount, 'message'), name)}, which ${contrast}.`;
    return { text, request, at: momentOf(request) };
  }
  const missing = theirs.find((tally) => tally.deed in LACKS && exceeds(tally, ourLast));
  if (missing === undefined) return null;
  const last = ourLast.get(missing.key);
  const lack = `${counted(last?.total ?? 0, 'message', 'was')} ${LACKS[missing.deed] ?? ''} topic ${(last ?? missing).name}`;
  return {
    text: `${lack}, against ${theirLast.get(missing.key)?.total ?? 0} in the quiet run.`,
    request: missing.request,
    at: Math.max(run.hit.at, last === undefined ? 0 : momentOf(last.request)),
  };
}

function clientOf({ clientId }: ClientRequest): string {
  return clientId === null || clientId === '' ? 'A client without an id' : `Client ${clientId}`;
}

/** Sorted by time. */
function talliesOf(traffic: Traffic & { readonly hit?: Hit }, namings: Namings): Tally[] {
  const [topicLabel, totals] = [createLabeller(namings.topic), new Map<string, number>()];
  for (const { name } of traffic.topics) topicLabel(name);
  // The markers of transactions take offsets too.
  const marked = new Set(
    writesOf(traffic).flatMap(({ request, topic }) => (textIn(request, 'transactionalId') ? topic : [])),
  );
  const labelled = ({ deed, name, request }: Count): string => {
    if (deed === 'refused') return `${name} ${labelOf(namings.client, request.clientId ?? '')}`;
    const group = labelOf(namings.group, textIn(request, 'groupId'));
    return deed === 'joined' ? group : `${topicLabel(name)} ${group}`;
  };
  return [...writesIn(traffic), ...readsIn(traffic), ...troublesIn(traffic)]
    .filter(({ amount }) => amount > 0)
    .sort((one, other) => momentOf(one.request) - momentOf(other.request))
    .map((count) => {
      const { deed, name, request, amount } = count;
      const key = `${deed} ${labelled(count)}`;
      const total = (totals.get(key) ?? 0) + amount;
      totals.set(key, total);
      const isRough = deed === 'refused' || (marked.has(name) && (deed === 'delivered' || deed === 'committed'));
      return { deed, name, request, amount, key, total, isRough };
    });
}

function* writesIn(traffic: Traffic & { readonly hit?: Hit }): Generator<Count> {
  const lasting = lastingWrites(traffic);
  for (const [deed, writes] of [
    ['doubled', lasting],
    ['resent', writesOf(traffic)],
  ] as const) {
    const seen = new Set<string>();
    for (const { topic, digests, request } of writes) {
      const before = seen.size;
      for (const digest of digests) seen.add(`${topic} ${digest}`);
      yield { deed, name: topic, request, amount: digests.length - (seen.size - before) };
    }
  }
  for (const { topic, count, request } of lasting) yield { deed: 'written', name: topic, request, amount: count };
}

function* readsIn({ requests }: Traffic): Generator<Count> {
  /** The latest offsets without a gap that each client has received. */
  const received = new Map<string, { from: number; to: number }>();
  const committed = new Map<string, number>();
  for (const request of requests) {
    for (const { topic, partition, from, to } of request.delivered) {
      const key = `${topic} ${partition} ${request.listener} ${request.clientId ?? ''}`;
      const had = received.get(key) ?? { from, to: from };
      const overlap = Math.min(to, had.to) - Math.max(from, had.from);
      received.set(key, overlap < 0 ? { from, to } : { from: Math.min(from, had.from), to: Math.max(to, had.to) });
      yield { deed: 'redelivered', name: topic, request, amount: overlap };
      yield { deed: 'delivered', name: topic, request, amount: to - from };
    }
    for (const { topic, partition, offset } of request.commits.filter(({ error }) => error === null)) {
      const key = `${topic} ${partition} ${textIn(request, 'groupId')}`;
      const before = committed.get(key) ?? 0;
      committed.set(key, Math.max(before, offset));
      yield { deed: 'committed', name: topic, request, amount: offset - before };
    }
  }
}

/** The errors that the fault has injected are the fault, and no difference. */
function* troublesIn({ requests }: Traffic): Generator<Count> {
  for (const request of requests) {
    const { api, fault, closed } = request;
    const error = errorOf(request);
    if (error !== null && !closed && fault === null)
      yield { deed: 'refused', name: `${error} for ${api}`, request, amount: 1 };
    const isJoin = api === 'SyncGroup' || (api === 'ConsumerGroupHeartbeat' && request.request['memberEpoch'] === 0);
    if (isJoin && succeeded(request)) yield { deed: 'joined', name: textIn(request, 'groupId'), request, amount: 1 };
  }
}
