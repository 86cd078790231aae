/** The state that one clear leaves for the next test and the next clear. */
import { NOTHING_KNOWN, type KnownMetadata } from '../waits/known-metadata.js';

export interface LastClear {
  /** The metadata at the end of the clear. */
  readonly known: KnownMetadata;
  /** The topics and settings were as in `baseline` at this index. */
  readonly restoredAt: number;
  /** Used only for comparison with the next clear's baseline. */
  readonly baseline: object | null;
  /** The topics that stayed only because they were in use or kept. */
  readonly extraTopics: readonly string[];
  /** In Unix ms. */
  readonly endedAt: number;
  /** The numbers of the transactions that stayed open, by their ids. */
  readonly openTransactions: ReadonlyMap<string, number>;
}

export const NO_CLEAR: LastClear = {
  known: NOTHING_KNOWN,
  restoredAt: -1,
  baseline: null,
  extraTopics: [],
  endedAt: 0,
  openTransactions: new Map(),
};
