/** A router for the metadata: it also has watches, views, packed results, and requests to the controller. */
import type { ClusterError, ErrorValue } from '../../base/errors/errors.js';
import { randomUuid } from '../../base/random/random-uuid.js';
import type { Clock } from '../../base/time/clock.js';
import type { Interruption } from '../../consensus/client/call.js';
import type { Read } from '../../consensus/client/reads.js';
import type { ExtensionHost, RouterExtension } from '../../consensus/client/router-extension.js';
import { Router, type RouterOptions } from '../../consensus/client/router.js';
import type { ListedResults } from '../../consensus/ports/messages.js';
import { isControllerRequest } from '../controller-requests.js';
import { CollectedResult } from '../queries/result-pieces.js';
import type { StoreToSubscriber } from '../watching/messages.js';
import type { Encoding } from './encode-operation.js';
import { unpackResults, type PackedRecordResults } from './packed-results.js';
import { Subscriptions } from './subscriptions.js';
import { Views } from './view-feed.js';
import { Watches } from './watches.js';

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
