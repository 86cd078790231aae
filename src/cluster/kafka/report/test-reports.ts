/**
 * Keeps what a report needs to know of the present test: its beginning, its calls and its waits. That is cheap while
 * tests pass.
 */
import { isDeepStrictEqual } from 'node:util';
import { ClusterError } from '../../../base/errors/errors.ts';
import { Date } from '../../../base/time/real-time.ts';
import type { TestWatch } from '../cluster.ts';
import type { WaitedFor } from '../helpers/helper-client.ts';
import type { UnmetWait } from './causes.ts';
import type { TestStart, ReportedCluster } from './test-activity.ts';
import type { CallLog } from './call-log.ts';
import type { ClientError } from '../../../kafka/broker/clients/client-info.ts';

/** The refusal that the message of a timeout quotes, so that no later explanation repeats it. */
export const quotedRefusals = new WeakMap<Error, ClientError>();

/** Time limit for finding the cause, since a wait must end soon after its deadline. */
const CAUSE_LIMIT_MS = 500;
const REPORT_LIMIT_MS = 3_000;

export class TestReports {
  readonly #reach: () => ReportedCluster;
  readonly #calls: CallLog;
  #beginning = emptyBeginning();
  #waits = new Set<UnmetWait>();
  /** The last wait that timed out, unless the test has repeated it with success. */
  #lastUnmet: UnmetWait | null = null;

  constructor(reach: () => ReportedCluster, calls: CallLog) {
    this.#calls = calls;
    this.#reach = reach;
  }

  /** Call this when the cluster has been emptied. */
  restart(): void {
    this.#begin(emptyBeginning());
  }

  watch(): TestWatch {
    const reported = this.#reach();
    const beginning = { unixMs: Date.now(), ends: reported.brokers.logEnds(), calls: [] };
    this.#begin(beginning);
    this.#calls.lists.add(beginning.calls);
    const review: TestWatch['review'] = async () => {
      const wait = [...this.#waits].at(-1) ?? this.#lastUnmet;
      const [{ gatherTestActivity: gatherSeen }, { reportLines, isUnused }] = await Promise.all([
        import('./test-activity.ts'),
        import('./report-lines.ts'),
      ]);
      const seen = await gatherSeen(reported, beginning, REPORT_LIMIT_MS);
      return { lines: reportLines(seen, wait), isUnused: isUnused(seen, wait) };
    };
    return { review, report: async () => (await review()).lines };
  }

  /** Settles like `waiting`, but adds to a timeout error its cause, or else what the brokers saw. */
  async explain<Result>(awaited: WaitedFor, waiting: Promise<Result>): Promise<Result> {
    const wait = { awaited, endedAt: null };
    const waits = this.#waits;
    waits.add(wait);
    try {
      const result = await waiting;
      if (isDeepStrictEqual(this.#lastUnmet?.awaited, awaited)) this.#lastUnmet = null;
      return result;
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'Timeout' || waits !== this.#waits) throw error;
      const unmet = (this.#lastUnmet = { awaited, endedAt: Date.now() });
      waits.delete(wait);
      const [{ gatherTestActivity: gatherSeen }, { explainWait }] = await Promise.all([
        import('./test-activity.ts'),
        import('./report-lines.ts'),
      ]);
      const seen = await gatherSeen(this.#reach(), this.#beginning, CAUSE_LIMIT_MS);
      if (!seen.isComplete && seen.faults.length + seen.written.length === 0) throw error;
      const { text, refusal } = explainWait(seen, unmet);
      const explained = new ClusterError('Timeout', `${error.message} ${text}`);
      if (refusal !== undefined) quotedRefusals.set(explained, refusal);
      throw explained;
    } finally {
      waits.delete(wait);
    }
  }

  #begin(beginning: TestStart): void {
    this.#calls.lists.delete(this.#beginning.calls);
    this.#beginning = beginning;
    this.#waits = new Set();
    this.#lastUnmet = null;
  }
}

function emptyBeginning(): TestStart {
  return { unixMs: Date.now(), ends: Promise.resolve(new Map()), calls: [] };
}
