/** Records the test helper calls while a test is watched or requests are recorded, for the test's report and trace. */
import { messageOf } from '../../../base/errors/errors.ts';
import { Date } from '../../../base/time/real-time.ts';

export interface HelperCall {
  /** Such as `send`, `waitForGroup` or `reset`. `plant` is a message that a drill sent. */
  readonly name: string;
  /** The call's topic or group. Empty if it has none. */
  readonly subject: string;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Null while the call is running. */
  endedAt: number | null;
  error: string | null;
  /** How many messages it has sent or read. */
  count?: number;
  /** The names of the options that selected among the messages of a read. */
  filters?: readonly string[];
  /** The first few messages that the call sent. */
  sent?: readonly { readonly partition: number; readonly offset: number; readonly key: string | null }[];
}

/** Settles as `work` does. `outcome` says what its result adds to the call. */
export type NoteCall = <Result>(
  call: Pick<HelperCall, 'name' | 'subject' | 'filters'>,
  work: Promise<Result>,
  outcome?: (result: Result) => Pick<HelperCall, 'count' | 'sent'>,
) => Promise<Result>;

/** The message arrays that a drill sends as a fault, so that reports do not attribute them to the test. */
export const plantings = new WeakSet<object>();

/** Later calls are left out. */
const MAX_CALLS = 100_000;

export class CallLog {
  /** The call list of each active recording. */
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
