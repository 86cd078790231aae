/** Describes one request for a trace: its kind, its line of text, and whether its bodies may be shown. */
import type { ClientRequest, DeliveredRange } from '../../kafka/broker/faults/recorded-requests.ts';
import { counted } from '../../base/text/words.ts';
import { isLeave, textIn, writesOf, type Recording } from '../recording.ts';
import type { EventKind, TraceEvent } from './model.ts';

export type Hide = (text: string) => string;

/** Errors that are normal steps of a rebalance. */
const STEPS_OF_REBALANCE = ['MEMBER_ID_REQUIRED', 'REBALANCE_IN_PROGRESS'];
const GROUP_API = /^(?:(?:Join|Sync|Leave)Group|\w*Heartbeat)$/;
/**
 * APIs whose bodies may be shown. Others can carry passwords: SASL, credentials, tokens, configs, and any future API.
 */
const HARMLESS_API =
  /^(?:Produce|Fetch|ShareFetch|ShareAcknowledge|Metadata|ListOffsets|FindCoordinator|InitProducerId|\w*Offset(?:Commit|Fetch)|\w+Txn|\w+Group|\w*Heartbeat)$/;
const MAX_PARTS = 6;
const MAX_KEYS = 4;

export function errorOf({ error, closed }: ClientRequest): string | null {
  if (closed) return 'no response';
  return error === null || STEPS_OF_REBALANCE.includes(error) ? null : error;
}

/**
 * Whether the request is an empty fetch or a plain heartbeat. It may lack a response because its client has exited,
 * which is not an error.
 */
export function isIdle(request: ClientRequest): boolean {
  const { api, error, fault, delivered, answer } = request;
  if (error !== null || fault !== null) return false;
  if (api === 'Fetch') return delivered.length === 0;
  if (api === 'ShareFetch') return request.shared?.length === 0;
  return (
    api.endsWith('Heartbeat') && !isLeave(request) && request.request['memberEpoch'] !== 0 && !answer?.['assignment']
  );
}

export function momentOf({ at, answeredAt, api }: ClientRequest): number {
  return api === 'Fetch' || api === 'ShareFetch' ? answeredAt : at;
}

export function kindOf(request: ClientRequest): EventKind {
  if (errorOf(request) !== null) return 'error';
  if (request.batches.length > 0) return 'write';
  const { shared = [] } = request;
  if (request.delivered.length > 0 || shared.some(({ deliveryCount }) => deliveryCount > 0)) return 'delivery';
  if (request.commits.length + shared.length > 0 || request.api === 'EndTxn') return 'commit';
  return GROUP_API.test(request.api) ? 'rebalance' : 'other';
}

/** Finds the keys that the record has of some messages of a partition. `at`: when they were delivered. */
export type FindKeys = (range: DeliveredRange, at: number) => (string | null)[];

/** Formats keys as in ", keys a, b". `count` is the number of messages, with or without a recorded key. */
export function keysText(keys: readonly (string | null)[], count: number, hide: Hide): string {
  const distinct = [...new Set(keys.filter((key) => key !== null))];
  const shown = distinct.slice(0, MAX_KEYS).map(hide);
  const more = distinct.length > MAX_KEYS || count > keys.length ? ' …' : '';
  return distinct.length === 0
    ? ''
    : ` (${distinct.length === 1 && more === '' ? 'key' : 'keys'} ${shown.join(', ')}${more})`;
}

/** Builds the key lookup. It takes the time into account, since offsets are reused after a reset. */
export function createKeyFinder({ requests, calls = [] }: Pick<Recording, 'requests' | 'calls'>): FindKeys {
  const written = new Map<string, { at: number; key: string | null }[]>();
  for (const { topic, partition, offset, keys = [], request } of writesOf({ requests })) {
    if (offset === null) continue;
    for (const [index, key] of keys.entries())
      append(written, `${topic} ${partition} ${offset + index}`, { at: request.at, key });
  }
  for (const { subject, at, sent = [] } of calls) {
    for (const { partition, offset, key } of sent) append(written, `${subject} ${partition} ${offset}`, { at, key });
  }
  for (const list of written.values()) list.sort((one, other) => one.at - other.at);
  return ({ topic, partition, from, to }, at) =>
    Array.from({ length: Math.min(to - from, MAX_PARTS) }, (_, index) => {
      return written.get(`${topic} ${partition} ${from + index}`)?.findLast((each) => each.at <= at);
    }).flatMap((found) => (found === undefined ? [] : [found.key]));
}

function partsOf(request: ClientRequest, hide: Hide, findKeys: FindKeys): string[] {
  const keysOf = (each: DeliveredRange): string =>
    keysText(findKeys(each, request.answeredAt), each.to - each.from, hide);
  const range = (from: number, count: number): string => (count === 1 ? `${from}` : `${from}–${from + count - 1}`);
  return [
    ...request.batches.map(({ topic, partition, offset, count, keys = [] }) => {
      const written = offset === null ? `(${counted(count, 'message')})` : `at ${range(offset, count)}`;
      return `${hide(topic)}:${partition} ${written}${keysText(keys, count, hide)}`;
    }),
    ...request.delivered.map(
      (each) => `${hide(each.topic)}:${each.partition} at ${range(each.from, each.to - each.from)}${keysOf(each)}`,
    ),
    ...(request.shared ?? []).map(({ topic, partition, from, to, deeds, deliveryCount }) => {
      const action = deeds.length > 0 ? deeds.join(' and ') : `delivery ${deliveryCount}`;
      return `${hide(topic)}:${partition} at ${range(from, to - from)} (${action})`;
    }),
    ...request.commits.map(({ topic, partition, offset }) => `${hide(topic)}:${partition} next ${offset}`),
  ];
}

export function textOf(request: ClientRequest, hide: Hide, findKeys: FindKeys): string {
  const parts = partsOf(request, hide, findKeys);
  const more = parts.length > MAX_PARTS ? [`and ${parts.length - MAX_PARTS} more`] : [];
  const group = textIn(request, 'groupId');
  const transaction = textIn(request, 'transactionalId');
  const generation = Number(request.answer?.['generationId'] ?? request.answer?.['memberEpoch'] ?? -1);
  return [
    request.closed ? 'No response: connection closed' : request.error,
    request.api === 'EndTxn' && (request.request['committed'] === true ? 'commit' : 'abort'),
    [...parts.slice(0, MAX_PARTS), ...more].join(', '),
    group !== '' && `group ${hide(group)}`,
    generation > 0 && `generation ${generation}`,
    transaction !== '' && `transaction ${hide(transaction)}`,
  ]
    .filter(Boolean)
    .join(' · ');
}

export function bodiesOf({ api, request, answer }: ClientRequest, hide: Hide): TraceEvent['bodies'] {
  const shown = (_: string, value: unknown): unknown =>
    typeof value === 'string' ? hide(value) : typeof value === 'bigint' ? String(value) : value;
  return HARMLESS_API.test(api) ? [JSON.stringify(request, shown), JSON.stringify(answer, shown)] : undefined;
}

/** Adds to the list under a key. */
function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}
