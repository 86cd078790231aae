/** The moments at which a fault can strike: the first message of its place, a middle one, or the last. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import type { RequestKind, PlaceRequests } from './request-kinds.ts';
import { sum } from '../recording.ts';

export const LATER_MOMENTS = ['middle', 'last'] as const;
export type Moment = 'first' | (typeof LATER_MOMENTS)[number];

/** What a request does in one partition. */
interface Part {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number | null;
  readonly count: number;
}

/** Returns a function that takes the requests of one place in order, and returns the client's progress after each. */
export function createMeter({ progress }: RequestKind): (parts: readonly Part[]) => number {
  const offsets = new Map<string, number>();
  let count = 0;
  return (parts) => {
    if (progress !== 'offsets') return (count += progress === 'requests' ? 1 : sum(parts.map((part) => part.count)));
    for (const { topic, partition, offset } of parts) offsets.set(`${topic} ${partition}`, offset ?? 0);
    return sum([...offsets.values()]);
  };
}

/** The client's progress after each of its requests in the quiet run. */
function progressOf(requestKind: RequestKind, { occurrences }: PlaceRequests): number[] {
  const byRequest = new Map<object, Part[]>();
  for (const { request, subject, messages } of occurrences) {
    const parts = byRequest.getOrInsert(request, []);
    if (requestKind.progress === 'messages')
      parts.push({ topic: subject, partition: 0, offset: null, count: messages });
    else if (parts.length === 0) {
      const delivered = request.delivered.filter(({ topic }) => topic === subject);
      const ends = [...request.commits, ...delivered.map((range) => ({ ...range, offset: range.to }))];
      parts.push(...ends.map((end) => ({ ...end, count: 0 })));
    }
  }
  return [...byRequest.values()].map(createMeter(requestKind));
}

/** The progress at which a fault strikes: it hits the first request that reaches this value. */
export function thresholdOf(requestKind: RequestKind, placeRequests: PlaceRequests, moment: Moment): number {
  const course = moment === 'first' ? [] : progressOf(requestKind, placeRequests);
  const end = course.at(-1) ?? 0;
  // Within one test, offsets need not start at 0: they may continue from the previous test.
  const start = placeRequests.test !== undefined && requestKind.progress === 'offsets' ? (course[0] ?? 0) : 0;
  return moment === 'middle' ? Math.floor((start + end) / 2) + 1 : end;
}

/** The request of the quiet run that a fault at this moment would have struck. */
export function requestAt(
  requestKind: RequestKind,
  placeRequests: PlaceRequests,
  moment: Moment,
): ClientRequest | undefined {
  if (moment === 'first') return placeRequests.occurrences[0]?.request;
  const threshold = thresholdOf(requestKind, placeRequests, moment);
  const requests = [...new Set(placeRequests.occurrences.map(({ request }) => request))];
  return requests[progressOf(requestKind, placeRequests).findIndex((reached) => reached >= threshold)];
}

/** The later moments that fall on separate requests. There are none if all messages are in one batch. */
export function laterMomentsAt(requestKind: RequestKind, placeRequests: PlaceRequests): Moment[] {
  const course = progressOf(requestKind, placeRequests);
  const [middle = 0, last = 0] = LATER_MOMENTS.map((moment) => {
    const threshold = thresholdOf(requestKind, placeRequests, moment);
    return course.findIndex((reached) => reached >= threshold);
  });
  return LATER_MOMENTS.filter((moment) => (moment === 'middle' ? middle > 0 && middle < last : last > 0));
}
