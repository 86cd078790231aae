/**
 * Keeps what a report needs to know of the present test: its beginning, and its waits. That is cheap while tests pass.
 */
import { ClusterError } from '../../errors/errors.js';
import { printable } from '../../text/printable.js';
import { Date } from '../../time/real-time.js';
import type { TestWatch } from '../cluster.js';
import type { WaitedFor } from '../helpers/helper-client.js';
import type { UnmetWait } from './report-lines.js';
import type { Beginning, ReportedCluster } from './seen.js';

/** A wait must end soon after its deadline. */
const CAUSE_LIMIT_MS = 500;
const REPORT_LIMIT_MS = 3_000;

export class TestReports {
  readonly #reach: () => ReportedCluster;
  #beginning = emptyBeginning();
  #waits = new Set<UnmetWait>();
  #lastUnmet: UnmetWait | null = null;

  constructor(reach: () => ReportedCluster) {
    this.#reach = reach;
  }

  /** The cluster has been emptied. */
  restart(): void {
    this.#begin(emptyBeginning());
  }

  watch(): TestWatch {
    const reported = this.#reach();
    const beginning = { unixMs: Date.now(), ends: reported.brokers.logEnds() };
    this.#begin(beginning);
    return {
      report: async () => {
        const wait = [...this.#waits].at(-1) ?? this.#lastUnmet;
        const [{ gatherSeen }, { reportLines }] = await Promise.all([import('./seen.js'), import('./report-lines.js')]);
        return reportLines(await gatherSeen(reported, beginning, REPORT_LIMIT_MS), wait);
      },
    };
  }

  /** Settles as `waiting` does, but adds the likely cause to a timeout. */
  async explain<Result>(awaited: WaitedFor, waiting: Promise<Result>): Promise<Result> {
    const wait = { awaited, isOpen: true };
    const waits = this.#waits;
    waits.add(wait);
    try {
      return await waiting;
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'Timeout' || waits !== this.#waits) throw error;
      this.#lastUnmet = { awaited, isOpen: false };
      const [{ gatherSeen }, { findCauses }] = await Promise.all([import('./seen.js'), import('./causes.js')]);
      const [cause] = findCauses(await gatherSeen(this.#reach(), this.#beginning, CAUSE_LIMIT_MS), awaited);
      throw cause === undefined
        ? error
        : new ClusterError('Timeout', `${error.message}. Likely cause: ${printable(cause)}`);
    } finally {
      waits.delete(wait);
    }
  }

  #begin(beginning: Beginning): void {
    this.#beginning = beginning;
    this.#waits = new Set();
    this.#lastUnmet = null;
  }
}

function emptyBeginning(): Beginning {
  return { unixMs: Date.now(), ends: Promise.resolve(new Map()) };
}
