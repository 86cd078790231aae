/** What one clear has left for the test after it, and for the next clear. */
import type { TopicConfig } from '../../metadata/model.js';

export interface LastClear {
  /** By topic. */
  readonly topics: ReadonlyMap<string, TopicMark>;
  /** The numbers of the transactions that stayed open, by their ids. */
  readonly openTransactions: ReadonlyMap<string, number>;
  /** Sentences about the work whose results may reach the next test. */
  readonly possibleWork: readonly string[];
}

/** The two texts differ once consumers have something to catch up with. */
export interface TopicMark {
  /** Its id and its number of partitions. */
  readonly shape: string;
  readonly leaderEpochs: string;
  readonly config: Readonly<TopicConfig>;
}

export const NO_CLEAR: LastClear = { topics: new Map(), openTransactions: new Map(), possibleWork: [] };
