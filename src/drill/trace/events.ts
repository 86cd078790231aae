/** Says what one request is for a trace: its kind, its line of text, and whether its bodies may be shown. */
import type { ClientRequest } from '../../broker/host-messages.js';
import { isLeave, textIn } from '../traffic.js';
import { counted } from '../words.js';
import type { EventKind, TraceEvent } from './model.js';

export type Hide = (text: string) => string;

/** Kafka leads the members through a rebalance with these. */
const STEPS_OF_REBALANCE = ['MEMBER_ID_REQUIRED', 'REBALANCE_IN_PROGRESS'];
const GROUP_API = /^(?:(?:Join|Sync|Leave)Group|\w*Heartbeat)$/;
/** Others can carry passwords: those of SASL, credentials, tokens and settings, and any that Kafka will add. */
const HARMLESS_API =
  /^(?:Produce|Fetch|ShareFetch|ShareAcknowledge|Metadata|ListOffsets|FindCoordinator|InitProducerId|\w*Offset(?:Commit|Fetch)|\w+Txn|\w+Group|\w*Heartbeat)$/;
const MAX_PARTS = 6;

export function errorOf({ error, closed }: ClientRequest): string | null {
  if (closed) return 'no response';
  return error === null || STEPS_OF_REBALANCE.includes(error) ? null : error;
}

/** An empty fetch or a plain heartbeat. A client that ends leaves one without its response, which is no error. */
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

function partsOf(request: ClientRequest, hide: Hide): string[] {
  const range = (from: number, count: number): string => (count === 1 ? `${from}` : `${from}–${from + count - 1}`);
  return [
    ...request.batches.map(({ topic, partition, offset, count }) => {
      const written = offset === null ? `(${counted(count, 'message')})` : `at ${range(offset, count)}`;
      return `${hide(topic)}:${partition} ${written}`;
    }),
    ...request.delivered.map(
      ({ topic, partition, from, to }) => `${hide(topic)}:${partition} at ${range(from, to - from)}`,
    ),
    ...(request.shared ?? []).map(({ topic, partition, from, to, deeds, deliveryCount }) => {
      const deed = deeds.length > 0 ? deeds.join(' and ') : `delivery ${deliveryCount}`;
      return `${hide(topic)}:${partition} at ${range(from, to - from)} (${deed})`;
    }),
    ...request.commits.map(({ topic, partition, offset }) => `${hide(topic)}:${partition} next ${offset}`),
  ];
}

export function textOf(request: ClientRequest, hide: Hide): string {
  const parts = partsOf(request, hide);
  const more = parts.length > MAX_PARTS ? [`and ${parts.length - MAX_PARTS} more`] : [];
  const [group, transaction] = [textIn(request, 'groupId'), textIn(request, 'transactionalId')];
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
