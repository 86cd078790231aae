/**
 * Outcomes by the users' own request ids, for the last operations that carried one. The oldest are dropped in log
 * order. Entries are stored in append-only segments, so that a capture copies only the list of segments, and a full
 * segment is hashed once. An id that is dropped within ten minutes of its write keeps a digest until those have passed.
 */
import { assert, must } from '../../base/errors/assert.js';
import { canonicalJson } from './canonical-json.js';
import { digestOf } from './digest.js';
import type { Outcome } from './outcome.js';
import { outcomeFromJson, outcomeToDigest, outcomeToJson } from './outcome.js';
import { RequestDigests } from './request-digests.js';
import { encodeMarks, RequestTimes, type CapturedTimes } from './request-times.js';

export const MAX_REQUEST_IDS = 100_000;
const MAX_REQUEST_DIGESTS = 8_000_000;
const SEGMENT_LENGTH = 1_000;

export interface RequestIdEntry {
  readonly requestId: string;
  readonly outcome: Outcome;
}

/**
 * Entries are numbered from the very first one. On every node, a segment ends before the next multiple of its length.
 */
interface Segment {
  readonly start: number;
  readonly entries: RequestIdEntry[];
}

/** Entries `first` to `next - 1`, and the digests of those before. */
export interface CapturedRequestIds {
  readonly first: number;
  readonly next: number;
  readonly segments: readonly Segment[];
  /** Null while the table takes no times. */
  readonly times: CapturedTimes | null;
  readonly digests: () => Iterable<Uint8Array>;
}

/** What a snapshot has. */
export interface StoredRequestIds extends Pick<CapturedRequestIds, 'first' | 'times'> {
  readonly entries: readonly RequestIdEntry[];
  readonly digests: Uint8Array;
}

export interface RequestIdLimits {
  readonly outcomes: number;
  readonly digests: number;
}

export class RequestIdTable {
  readonly #limits: RequestIdLimits;
  readonly #outcomes = new Map<string, Outcome>();
  #segments: Segment[] = [];
  #first = 0;
  #next = 0;
  /** Of the ids directly before `#first`. */
  #digests = new RequestDigests();
  /** Null while programs that know no times may read the log and its snapshots. */
  #times: RequestTimes | null = null;

  /** Only tests use smaller limits. */
  constructor(limits: RequestIdLimits = { outcomes: MAX_REQUEST_IDS, digests: MAX_REQUEST_DIGESTS }) {
    this.#limits = limits;
  }

  get takesTimes(): boolean {
    return this.#times !== null;
  }

  allowTimes(): void {
    this.#times ??= new RequestTimes();
  }

  /** Call it with the time of an envelope, before its id is looked up. */
  advance(unixSeconds: number): void {
    this.#times ??= new RequestTimes();
    // The age of the ids from before the first time is unknown, so they count as new.
    this.#times.advance(unixSeconds, this.#times.isEmpty ? this.#first : this.#next);
    this.#digests.keepNewest(this.#first - this.#times.firstRecent);
  }

  /** Whether the id was written in the last ten minutes, although its outcome is dropped. */
  hasDigestOf(requestId: string): boolean {
    return this.#digests.has(requestId);
  }

  find(requestId: string): Outcome | undefined {
    return this.#outcomes.get(requestId);
  }

  /** Stores an id that is not known yet. */
  remember(requestId: string, outcome: Outcome): void {
    if (this.#next % SEGMENT_LENGTH === 0 || this.#segments.length === 0) {
      this.#segments.push({ start: this.#next, entries: [] });
    }
    must(this.#segments.at(-1), 'pushed above').entries.push({ requestId, outcome });
    this.#outcomes.set(requestId, outcome);
    this.#next += 1;
    if (this.#next - this.#first > this.#limits.outcomes) this.#forgetOldest();
  }

  capture(): CapturedRequestIds {
    return {
      first: this.#first,
      next: this.#next,
      segments: [...this.#segments],
      times: this.#times?.capture(this.#first - this.#digests.size) ?? null,
      digests: this.#digests.capture(),
    };
  }

  replaceAll({ first, entries, times, digests }: StoredRequestIds): void {
    this.#digests = new RequestDigests(digests);
    this.#times = times && new RequestTimes(times);
    this.#outcomes.clear();
    this.#segments = [];
    this.#first = first;
    this.#next = first;
    for (const { requestId, outcome } of entries) this.remember(requestId, outcome);
  }

  #forgetOldest(): void {
    const segment = must(this.#segments[0], 'a segment for what is kept');
    const oldest = must(segment.entries[this.#first - segment.start], 'the oldest entry');
    this.#outcomes.delete(oldest.requestId);
    if (this.#times !== null && this.#first >= this.#times.firstRecent) {
      this.#digests.add(oldest.requestId);
      this.#digests.keepNewest(this.#limits.digests);
    }
    this.#first += 1;
    if (this.#first % SEGMENT_LENGTH === 0) this.#segments.shift();
  }
}

/** One line for each entry kept, in log order. */
export function* requestIdLines(captured: CapturedRequestIds): Generator<string> {
  for (const segment of captured.segments) {
    for (const entry of keptEntries(segment, captured)) yield entryToLine(entry);
  }
}

/** Throws on anything that is not such a line. */
export function entryFromLine(line: string): RequestIdEntry {
  const { requestId, outcome } = JSON.parse(line) as RequestIdEntry;
  assert(typeof requestId === 'string', 'a request id is a string');
  return { requestId, outcome: outcomeFromJson(outcome) };
}

const knownDigests = new WeakMap<Segment, string>();

/** The table's parts of a state hash: one digest for each segment, cached for full ones, and then the older ids. */
export function* requestIdHashParts(captured: CapturedRequestIds): Generator<string | Uint8Array> {
  for (const segment of captured.segments) {
    const entries = keptEntries(segment, captured);
    const known = entries.length === SEGMENT_LENGTH ? knownDigests.get(segment) : undefined;
    const digest = known ?? digestOf(entries.map((entry) => entryToLine(entry, outcomeToDigest)));
    if (entries.length === SEGMENT_LENGTH) knownDigests.set(segment, digest);
    yield digest;
  }
  yield encodeMarks(captured.times?.marks ?? [], captured.next);
  yield* captured.digests();
}

function keptEntries(segment: Segment, { first, next }: CapturedRequestIds): readonly RequestIdEntry[] {
  return segment.entries.slice(Math.max(0, first - segment.start), next - segment.start);
}

function entryToLine({ requestId, outcome }: RequestIdEntry, toJson = outcomeToJson): string {
  return canonicalJson({ requestId, outcome: toJson(outcome) });
}
