/** Decides how many messages a load writes next. One request has a limited size, so a slow service gets fewer. */

export const MAX_PER_SECOND = 10_000;
export const MAX_SIZE = 100_000;
/** The size limit of one request, below the 1 MiB that the service accepts. */
const MAX_BYTES = 900_000;
/** What a message adds to its value in a request. */
const MESSAGE_BYTES = 40;
/** One request has the messages of at most this time. Otherwise a slow request would make the next one slower. */
const MAX_STEP_MS = 500;

export interface Load {
  readonly perSecond: number;
  readonly size: number;
}

export interface LoadProgress {
  readonly atMs: number;
  readonly sent: number;
  /** The fraction of a message that is left over from the previous step. */
  readonly due: number;
}

export const NOTHING_SENT: LoadProgress = { atMs: 0, sent: 0, due: 0 };

export interface Batch {
  /** The messages to write. Their keys spread them over the partitions. */
  readonly messages: readonly { readonly key: string; readonly value: string }[];
  readonly next: LoadProgress;
}

export function nextBatch({ perSecond, size }: Load, { atMs, sent, due }: LoadProgress, nowMs: number): Batch {
  const most = Math.max(1, Math.floor(MAX_BYTES / (size + MESSAGE_BYTES)));
  const wanted = due + (Math.min(MAX_STEP_MS, nowMs - atMs) * perSecond) / 1_000;
  const count = Math.min(Math.floor(wanted), most);
  const messages = Array.from({ length: count }, (_, index) => {
    const key = String(sent + index + 1);
    return { key, value: `message ${key} `.padEnd(size, '.').slice(0, size) };
  });
  return { messages, next: { atMs: nowMs, sent: sent + count, due: Math.min(wanted - count, 1) } };
}
