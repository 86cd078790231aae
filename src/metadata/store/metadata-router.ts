/** A router for the metadata: it also has watches, views, packed results, and requests to the controller. */
import type { ClusterError, ErrorValue } from '../../base/errors/errors.ts';
import { randomUuid } from '../../base/random/random-uuid.ts';
import type { Clock } from '../../base/time/clock.ts';
import type { Interruption } from '../../consensus/client/call.ts';
import type { Read } from '../../consensus/client/reads.ts';
import type { ExtensionHost, RouterExtension } from '../../consensus/client/router-extension.ts';
import { Router, type RouterOptions } from '../../consensus/client/router.ts';
import type { ListedResults } from '../../consensus/ports/messages.ts';
import { isControllerRequest } from '../controller-requests.ts';
import { CollectedResult } from '../queries/result-pieces.ts';
import type { StoreToSubscriber } from '../watching/messages.ts';
import type { Encoding } from './encode-operation.ts';
import { unpackResults, type PackedRecordResults } from './packed-results.ts';
import { Subscriptions } from './subscriptions.ts';
import { Views } from './view-feed.ts';
import { Watches } from './watches.ts';

export type MetadataRouter = Router<MetadataExtension>;
export type MetadataRouterOptions = RouterOptions & Encoding;

export function createMetadataRouter(options: MetadataRouterOptions, clock?: Clock): MetadataRouter {
  return new Router(options, (host) => new MetadataExtension(options, host), clock);
}

class MetadataExtension implements RouterExtension {
  readonly isControllerRequest = isControllerRequest;
  readonly encoding: Encoding;
  readonly watches: Watches;
  readonly views: Views;
  readonly #subscriptions: Subscriptions;

  constructor(encoding: Encoding, host: ExtensionHost) {
    const subscriptions = new Subscriptions(host);
    this.encoding = encoding;
    this.watches = new Watches({ ...host, subscriptions });
    this.views = new Views({ ...host, subscriptions });
    this.#subscriptions = subscriptions;
  }

  /** A broker's heartbeat can fence or unfence it. Those of groups only renew a timer in the leader's memory. */
  mayWrite(request: unknown): boolean {
    return isControllerRequest(request) && request.type === 'broker_heartbeat';
  }

  /** A repeated heartbeat needs no request id, but it gets one so that a caller can retry it like any write. */
  findUnknownOutcome({ request, requestId, number }: Read, cause: Interruption): ErrorValue | null {
    if (cause !== 'Timeout' || number === 0 || !this.mayWrite(request)) return null;
    const message = 'The heartbeat was sent, but no response arrived (Timeout). It is safe to send it again.';
    return { code: 'OutcomeUnknown', message, details: { requestId: requestId ?? randomUuid(), cause } };
  }

  collectResult(): CollectedResult {
    return new CollectedResult();
  }

  unpack(results: PackedRecordResults): ListedResults {
    return unpackResults(results);
  }

  received(message: StoreToSubscriber): void {
    this.#subscriptions.received(message);
  }

  reroute(): void {
    this.#subscriptions.reroute();
  }

  endDue(now: number): number {
    return this.views.endDue(now);
  }

  failAll(error: ClusterError): void {
    this.watches.failAll(error);
  }

  stop(): void {
    this.watches.stop();
    this.views.closeAll();
  }
}
