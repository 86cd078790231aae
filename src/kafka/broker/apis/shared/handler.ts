/** The interface that every API handler implements. */
import type { Api, RequestOf, ResponseOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { RequestHeader } from '../../../protocol/frames.ts';
import type { Broker } from '../../broker.ts';
import type { Access } from '../../security/access.ts';

export interface RequestContext {
  readonly broker: Broker;
  readonly header: RequestHeader;
  /** A handler that lists resources leaves out those that the client may not see. */
  readonly access: Access;
  /**
   * The request comes from this process: from a test helper, the page or the schema registry. It is not the traffic of
   * a client, so it has no quota and causes no finding. Only the messages that it writes are counted.
   */
  readonly isOwn?: true | undefined;
  /** A fault refuses these partitions of a share session, by their ids. The request must still reach the session. */
  readonly refused?: { readonly ids: ReadonlySet<string>; readonly errorCode: number } | undefined;
  /** The connection on which the request arrived. */
  readonly connection?: RequestConnection | undefined;
}

interface RequestConnection {
  readonly isClosed: boolean;
  readonly queuedApiKey?: number | null | undefined;
  /** The connection was opened before the last reset or clear. */
  readonly isOfEarlierTest?: boolean;
}

export interface Exchange<Of> extends RequestContext {
  /** The part of the request that is authorized. */
  readonly request: RequestOf<Of>;
  /** Must be called exactly once. */
  readonly respond: (response: ResponseOf<Of>) => void;
}

/** For each list of a request whose entries are authorized one by one, the check of an entry. */
type EntryChecks<Request> = {
  readonly [List in keyof Request]?: NonNullable<Request[List]> extends readonly (infer Entry)[]
    ? (entry: Entry) => ErrorNumber
    : never;
};

/** The fields that are left out are written with their defaults. */
type Sparse<Value> = Value extends Uint8Array ? Value : { readonly [Name in keyof Value]?: Sparse<Value[Name]> };

export interface Handler<Of = Api> {
  readonly api: Of;
  /** Returns an error for the whole request, `NONE`, or checks for its entries. Called only if the cluster has ACLs. */
  readonly authorize: (
    request: RequestOf<Of>,
    access: Access,
    broker: Broker,
    version: number,
  ) => ErrorNumber | EntryChecks<RequestOf<Of>>;
  /**
   * Builds a response that refuses everything in `request`. If that is only part of the client's request, only the
   * response's arrays are used.
   */
  readonly errorResponse: (request: RequestOf<Of>, errorCode: number, version?: number) => Sparse<ResponseOf<Of>>;
  readonly handle: (exchange: Exchange<Of>) => void;
  /** The fields that lead to the request's partitions, so that a fault can select some of them. */
  readonly partitions?: readonly [topics: keyof RequestOf<Of>, partitions: string, index: string];
  /** Whether the request reads `__consumer_offsets`. If so, `handle` waits until that log is up to date. */
  readonly readsOffsetsTopic?: (request: RequestOf<Of>, broker: Broker) => boolean;
  /** A release in which this feature is switched off lists the API, but responds with UNSUPPORTED_VERSION. */
  readonly feature?: string;
  /** `handle` runs even if every entry was refused, because the response has more than the entries. */
  readonly handlesEmptyRest?: true;
}

/** Checks a handler against the schema of its API. */
export function defineHandler<Of>(handler: Handler<Of>): Handler {
  return handler as unknown as Handler;
}

export const allowEveryone = (): ErrorNumber => ErrorCode.NONE;

export const topLevelError = (_request: unknown, errorCode: number): { errorCode: number } => ({ errorCode });

interface WithPartitions {
  readonly topics: readonly { readonly partitions: readonly { readonly partitionIndex: number }[] }[];
}

export function errorForEachPartition({ topics }: WithPartitions, errorCode: number): WithPartitions {
  return {
    topics: topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  };
}
