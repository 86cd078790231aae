/** One API of Kafka's protocol: its key, its versions, and the fields of its request and response. */
import { codecOf, type MessageCodec } from './codec.js';
import type { Draft, Fields, Message } from './fields.js';

export interface Api<Request extends Fields = Fields, Answer extends Fields = Fields> {
  readonly key: number;
  readonly name: string;
  /** The versions of Kafka 4, and older ones that clients still request. */
  readonly oldest: number;
  readonly newest: number;
  /** The first one with compact lengths and tagged fields (KIP-482). */
  readonly flexibleFrom: number;
  readonly requestFields: Request;
  readonly answerFields: Answer;
  readonly request: (version: number) => MessageCodec<Request>;
  readonly answer: (version: number) => MessageCodec<Answer>;
}

export type RequestOf<Of> = Of extends Api<infer Request> ? Message<Request> : never;
export type AnswerOf<Of> = Of extends Api<infer _, infer Answer> ? Draft<Answer> : never;

interface Versions {
  /** `0-13` */
  readonly versions: string;
  readonly flexibleFrom: number;
}

export function api<Request extends Fields, Answer extends Fields>(
  [key, name]: readonly [number, string],
  { versions, flexibleFrom }: Versions,
  requestFields: Request,
  answerFields: Answer,
): Api<Request, Answer> {
  const [oldest = 0, newest = 0] = versions.split('-').map(Number);
  const isFlexible = (version: number): boolean => version >= flexibleFrom;
  return {
    key,
    name,
    oldest,
    newest,
    flexibleFrom,
    requestFields,
    answerFields,
    request: onceEach((version) => codecOf(requestFields, version, isFlexible(version))),
    answer: onceEach((version) => codecOf(answerFields, version, isFlexible(version))),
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
