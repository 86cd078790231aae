/** A run with a fault beside a quiet run, and the measures that all kinds of evidence share. */
import { committedRequests, sum, type Aftermath, type Traffic, type Write } from '../traffic.js';

export interface Evidence {
  /** At-least-once delivery permits `duplicates` and a `delay`. A `note` speaks neither for nor against the service. */
  readonly kind: 'harm' | 'duplicates' | 'delay' | 'note';
  readonly text: string;
  /** Replaces the usual one of the fault. */
  readonly remedy?: string;
}

export interface Comparison {
  readonly run: Aftermath;
  readonly quiet: Traffic;
  /** The topic of the quiet run that corresponds to one of this run. */
  readonly counterpartOf: (topic: string) => string | undefined;
}

/** A client that does nothing for this long has stopped. The usual pauses, such as between commits, are 5 s. */
export const SILENCE_MS = 6_000;
/** What happens earlier than this before the end is not the test's clean-up. */
export const CLEAN_UP_MS = 1_500;

export function digestsIn(writes: readonly Write[], topic: string | undefined): string[] {
  return writes.filter((write) => write.topic === topic).flatMap(({ digests }) => digests);
}

/** The sum of the offsets that all groups have committed. */
export function committedIn({ requests }: Traffic, which?: 'refused too'): number {
  const isCommitted = committedRequests(requests);
  const offsets = new Map<string, number>();
  for (const request of requests.filter(isCommitted)) {
    for (const { topic, partition, offset, error } of request.commits) {
      if (error === null || which !== undefined)
        offsets.set(`${String(request.request['groupId'])} ${topic} ${partition}`, offset);
    }
  }
  return sum([...offsets.values()]);
}

export function hasCommittedAll({ run, quiet }: Comparison): boolean {
  const baseline = committedIn(quiet);
  return baseline > 0 && committedIn(run) >= baseline + run.hit.tombstones.size;
}
