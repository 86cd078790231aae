/**
 * Notes the calls of the test helpers while a test is watched or requests are recorded, for its report and its trace.
 */
import { messageOf } from '../../errors/errors.js';
import { Date } from '../../time/real-time.js';

export interface HelperCall {
  /** Such as `send`, `waitForGroup` or `reset`. `plant` is a drill's own sending. */
  readonly name: string;
  /** Its topic or group. Empty: it has none. */
  readonly subject: string;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Null: it has not ended. */
  endedAt: number | null;
  error: string | null;
  /** How many messages it has sent or read. */
  count?: number;
  /** The first of those that it has sent. */
  sent?: readonly { readonly partition: number; readonly offset: number; readonly key: string | null }[];
}

/** Settles as `work` does. `outcome` says what its result adds to the call. */
export type NoteCall = <Result>(
  call: Pick<HelperCall, 'name' | 'subject'>,
  work: Promise<Result>,
  outcome?: (result: Result) => Pick<HelperCall, 'count' | 'sent'>,
) => Promise<Result>;

/** The lists of messages that a drill sends as its fault, so that no report takes them for the test's. */
export const plantings = new WeakSet<object>();

/** Later calls are left out. */
const MAX_CALLS = 100_000;

export class CallLog {
  /** The list of each open record. */
  readonly lists = new Set<HelperCall[]>();

  readonly note: NoteCall = async (begun, work, outcome) => {
    if (this.lists.size === 0) return work;
    const call: HelperCall = { ...begun, at: Date.now(), endedAt: null, error: null };
    for (const list of this.lists) if (list.length < MAX_CALLS) list.push(call);
    try {
      const result = await work;
      Object.assign(call, outcome?.(result));
      return result;
    } catch (error) {
      call.error = messageOf(error);
      throw error;
    } finally {
      call.endedAt = Date.now();
    }
  };
}
