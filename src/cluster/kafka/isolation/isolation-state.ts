/** What the clears and waits of one cluster remember from call to call. */
import type { Change } from '../../../kafka/registry/records.ts';
import type { MetadataBaseline } from '../../../metadata/baseline.ts';
import type { Baseline } from '../cluster.ts';
import type { ChangedSince } from '../../../metadata/queries/changed-since.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { ClientUses } from '../hosts/client-uses.ts';
import { CommitModes } from '../waits/commit-modes.ts';
import { applyChanges, NOTHING_KNOWN, type KnownMetadata } from '../waits/known-metadata.ts';

/** The state that one clear leaves for the next test and the next clear. */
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

const NO_CLEAR: LastClear = {
  known: NOTHING_KNOWN,
  restoredAt: -1,
  baseline: null,
  extraTopics: [],
  endedAt: 0,
  openTransactions: new Map(),
};

export interface BaselineContent {
  readonly metadata: MetadataBaseline;
  readonly schemas: readonly Change[];
}

export class IsolationState {
  /** The state to which resets and clears return, and the value by which the user knows it. */
  baseline: (BaselineContent & { readonly handle: Baseline }) | null = null;
  readonly commitModes = new CommitModes();
  /** The entries of `waitForCommits` that have matched a group, or got a warning. Groups come and go with tests. */
  readonly checkedPatterns = new Set<string>();
  /** The groups for which a clear has waited in vain, and that have not settled since. */
  readonly stuckGroups = new Set<string>();
  /** The groups that a warning has named for delaying a wait. */
  readonly slowGroups = new Set<string>();
  /** The groups that a warning has named in this test, for leaving with unhandled messages. */
  readonly departedGroups = new Set<string>();
  #lastClear = NO_CLEAR;
  #known = NOTHING_KNOWN;
  readonly #store: MetadataStore;

  constructor(store: MetadataStore) {
    this.#store = store;
  }

  get lastClear(): LastClear {
    return this.#lastClear;
  }

  /** The metadata as last read. */
  get known(): KnownMetadata {
    return this.#known;
  }

  /** Asks only for what has changed since the last call. Needs a quorum. */
  async readMetadata(): Promise<KnownMetadata> {
    const before = this.#known;
    const afterIndex = before.index < 0 ? undefined : before.index;
    const { value } = await this.#store.query({ type: 'changed_since', afterIndex });
    const known = applyChanges(before, value as ChangedSince);
    if (known.index >= this.#known.index) this.#known = known;
    return known;
  }

  /** Call this after each clear, and without `lastClear` after each reset. */
  noteEmptied(uses: ClientUses, lastClear = NO_CLEAR): void {
    this.#lastClear = lastClear;
    this.departedGroups.clear();
    // Another service may take the id of a group that is gone.
    this.commitModes.keepOnly((groupId) => lastClear.known.groups.has(groupId) || uses.hasMemberOf(groupId));
  }
}
