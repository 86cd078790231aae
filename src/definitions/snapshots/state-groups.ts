/** Sorts nodes into groups with equal states, by the snapshots of their definition. */
import type { StateDifference } from '../../consensus/state-machine/state-difference.ts';
import { compareSnapshotsInSteps } from './snapshot.ts';

export class StateGroups {
  readonly #groups: { readonly nodes: number[]; readonly snapshot: Uint8Array }[] = [];
  /** Where the first two groups differ. */
  #path: string | null = null;

  /** Yields between short steps. Different bytes can have equal states, since they also list the declared fields. */
  *add(nodes: readonly number[], snapshot: Uint8Array): Generator<void, void, void> {
    for (const group of this.#groups) {
      const path = yield* compareSnapshotsInSteps(group.snapshot, snapshot);
      if (path === null) {
        group.nodes.push(...nodes);
        return;
      }
      this.#path ??= path;
    }
    this.#groups.push({ nodes: [...nodes], snapshot });
  }

  differenceAt(index: number): StateDifference | null {
    return this.#groups.length < 2 ? null : { index, groups: this.#groups.map(({ nodes }) => nodes), path: this.#path };
  }
}
