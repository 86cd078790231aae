/** One API of Kafka's protocol: its key, its versions, and the fields of its request and response. */
import { codecOf, type MessageCodec } from './codec.js';
import type { Draft, Fields, Message } from './fields.js';

export interface Api<Request extends Fields = Fields, Response extends Fields = Fields> {
  readonly key: number;
  readonly name: string;
  /** The versions of Kafka 4, and older ones that clients still request. */
  readonly oldest: number;
  readonly newest: number;
  /** The first one with compact lengths and tagged fields (KIP-482). */
  readonly flexibleFrom: number;
  readonly requestFields: Request;
  readonly responseFields: Response;
  readonly request: (version: number) => MessageCodec<Request>;
  readonly response: (version: number) => MessageCodec<Response>;
}

export type RequestOf<Of> = Of extends Api<infer Request> ? Message<Request> : never;
export type ResponseOf<Of> = Of extends Api<infer _, infer Response> ? Draft<Response> : never;

interface Versions {
  /** `0-13` */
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
    request: onceEach((version) => codecOf(requestFields, version, isFlexible(version))),
    response: onceEach((version) => codecOf(responseFields, version, isFlexible(version))),
  };
}

function onceEach<T>(make: (version: number) => T): (version: number) => T {
  const made = new Map<number, T>();
  return (version) => {
    const known = made.get(version);
    if (known !== undefined) return known;
    const next = make(version);
    made.set(version, next);
    return next;
  };
}
