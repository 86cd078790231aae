/** One API of Kafka's protocol: its key, its versions, and the fields of its request and response. */
import { codecOf, type MessageCodec } from './codec.ts';
import type { Draft, Fields, Message } from './fields.ts';

export interface Api<Request extends Fields = Fields, Response extends Fields = Fields> {
  readonly key: number;
  readonly name: string;
  /** The versions of Kafka 4, and older ones that clients still request. */
  readonly oldest: number;
  readonly newest: number;
  /** The first version with compact lengths and tagged fields (KIP-482). */
  readonly flexibleFrom: number;
  readonly requestFields: Request;
  readonly responseFields: Response;
  /** `idShift`: see `codecOf`. */
  readonly request: (version: number, idShift?: number) => MessageCodec<Request>;
  readonly response: (version: number, idShift?: number) => MessageCodec<Response>;
}

export type RequestOf<Of> = Of extends Api<infer Request> ? Message<Request> : never;
export type ResponseOf<Of> = Of extends Api<infer _, infer Response> ? Draft<Response> : never;

interface Versions {
  /** A version range, such as `0-13`. */
  readonly versions: string;
  readonly flexibleFrom: number;
}

export function api<Request extends Fields, Response extends Fields>(
  [key, name]: readonly [number, string],
  { versions, flexibleFrom }: Versions,
  requestFields: Request,
  responseFields: Response,
): Api<Request, Response> {
  const [oldest = 0, newest = 0] = versions.split('-').map(Number);
  const isFlexible = (version: number): boolean => version >= flexibleFrom;
  return {
    key,
    name,
    oldest,
    newest,
    flexibleFrom,
    requestFields,
    responseFields,
    request: onceEach((version, idShift) => codecOf(requestFields, version, isFlexible(version), idShift)),
    response: onceEach((version, idShift) => codecOf(responseFields, version, isFlexible(version), idShift)),
  };
}

function onceEach<T>(make: (version: number, idShift: number) => T): (version: number, idShift?: number) => T {
  const made: T[][] = [];
  return (version, idShift = 0) => ((made[idShift] ??= [])[version] ??= make(version, idShift));
}
