/** Authorizes a request, and passes what is allowed of it to the handler of its API. */
import { must } from '../../../base/errors/assert.ts';
import type { Api } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Request } from '../../protocol/frames.ts';
import { HANDLERS } from '../apis/handlers.ts';
import { allowEveryone, type Exchange, type Handler } from '../apis/shared/handler.ts';
import type { Broker } from '../broker.ts';
import { releaseOf } from '../../protocol/releases.ts';
import type { Client } from '../security/access-rules.ts';
import { Access } from '../security/access.ts';
import { inKafkaOrder } from './kafka-order.ts';

export interface ReceivedRequest extends Request {
  /** A request without a client comes from the cluster itself, and needs no permission. */
  readonly client?: Client | undefined;
  /** See `RequestContext`. */
  readonly isOwn?: true;
  readonly refused?: Exchange<Api>['refused'];
  /** The request is a SASL step. Such requests are not recorded, and only faults that name their API apply to them. */
  readonly isLogin?: true;
}

export type Respond = (response: object) => void;
export type Values = Readonly<Record<string, unknown>>;

export function handlerOf({ api }: Request): Handler {
  return must(HANDLERS.get(api.key), 'a handler for each API that can be read');
}

/** `respond` is called once. */
export function dispatch(
  broker: Broker,
  received: ReceivedRequest,
  respond: Respond,
  connection?: Exchange<Api>['connection'],
): void {
  const request = received.message as Values;
  if (handlerOf(received).readsOffsetsTopic?.(request, broker) === true)
    broker.offsetsTopic.beforeRead(
      () => handle(broker, received, respond, connection),
      Number(request['maxWaitMs'] ?? 0),
    );
  else handle(broker, received, respond, connection);
}

function handle(
  broker: Broker,
  received: ReceivedRequest,
  send: Respond,
  connection: Exchange<Api>['connection'],
): void {
  const respond: Respond = broker.options.strict
    ? (response) => send(inKafkaOrder(received.api.name, received.message as Values, response))
    : send;
  const handler = handlerOf(received);
  const access = new Access(broker, received.client);
  const { header, isOwn, refused } = received;
  const exchange = { broker, header, access, isOwn, refused, connection, request: received.message as Values, respond };
  const isOff = handler.feature !== undefined && !isOwn && releaseOf(broker.options).levelOf(handler.feature) === 0;
  const authorize = access.isUnrestricted ? allowEveryone : handler.authorize;
  const verdict = isOff ? ErrorCode.UNSUPPORTED_VERSION : authorize(exchange.request, access, broker, header.version);
  if (verdict === ErrorCode.NONE) handler.handle(exchange);
  else if (typeof verdict === 'number')
    respond(handler.errorResponse(exchange.request, verdict, received.header.version));
  else handleAllowedEntries(handler, exchange, verdict);
}

function handleAllowedEntries(handler: Handler, exchange: Exchange<Api>, checks: object): void {
  const rest = { ...exchange.request };
  const refusals: object[] = [];
  for (const [list, check] of Object.entries(checks) as [string, (entry: unknown) => number][]) {
    if (rest[list] === null) continue;
    rest[list] = listIn(rest, list).filter((entry) => {
      const errorCode = check(entry);
      if (errorCode !== ErrorCode.NONE) refusals.push(handler.errorResponse({ ...rest, [list]: [entry] }, errorCode));
      return errorCode === ErrorCode.NONE;
    });
  }
  const respond: Respond = (response) => exchange.respond(withRefusals(response, refusals));
  // In some requests, an empty list means everything.
  const isAllRefused = refusals.length > 0 && Object.keys(checks).every((list) => listIn(rest, list).length === 0);
  if (isAllRefused && handler.handlesEmptyRest !== true) respond({});
  else if (isAllRefused) {
    const emptied = Object.fromEntries(Object.keys(checks).map((list) => [list, []]));
    handler.handle({ ...exchange, request: rest, respond: (response) => respond({ ...response, ...emptied }) });
  } else handler.handle({ ...exchange, request: rest, respond });
}

/** Appends the entries of error responses to the lists of the response to the rest of the request. */
export function withRefusals(response: object, refusals: readonly object[]): Values {
  const lists = Object.entries(refusals[0] ?? {}).filter(([, value]) => Array.isArray(value));
  const joined = lists.map(([list]) => [list, [response, ...refusals].flatMap((part) => listIn(part, list))] as const);
  return { ...response, ...Object.fromEntries(joined) };
}

export function listIn(message: object, name: string): readonly Values[] {
  return (message as Record<string, readonly Values[] | undefined>)[name] ?? [];
}
