/** What the clears and waits of one cluster remember from call to call. */
import type { ChangedSince } from '../../metadata/queries/changed-since.js';
import type { MetadataStore } from '../../store/metadata-store.js';
import type { ClientUses } from '../hosts/client-uses.js';
import { CommitModes } from '../waits/commit-modes.js';
import { applyChanges, NOTHING_KNOWN, type KnownMetadata } from '../waits/known-metadata.js';
import { UnmatchedGroups } from '../waits/unmatched-groups.js';
import { NO_CLEAR, type LastClear } from './last-clear.js';

export class IsolationState {
  readonly commitModes = new CommitModes();
  readonly unmatchedGroups = new UnmatchedGroups();
  /** The groups for which a clear has waited in vain, and that have not settled since. */
  readonly stuckGroups = new Set<string>();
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
    // Another service may take the id of a group that is gone.
    this.commitModes.keepOnly((groupId) => lastClear.known.groups.has(groupId) || uses.hasMemberOf(groupId));
  }
}
