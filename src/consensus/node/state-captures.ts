/**
 * The states that a store has captured for the host, to compare or to save them. The host fetches one slice at a time,
 * so writes continue in between.
 */
import { lastIndexOf, splitRuns, type EntryRun } from '../raft/entries.ts';
import type { SnapshotDescription } from '../raft/messages.ts';
import { AgreedIndex } from '../state-machine/agreed-index.ts';
import { digestInSlices } from '../state-machine/digest.ts';
import type { ReplicatedState } from '../state-machine/exactly-once.ts';
import type { CapturedState, HostedStateMachine } from '../state-machine/state-machine.ts';
import { must } from '../../base/errors/assert.ts';
import type { CaptureControl, CaptureForm, CaptureProgress } from '../ports/messages.ts';

export class StateCaptures implements CaptureControl {
  readonly #state: Pick<ReplicatedState, 'appliedIndex' | 'capture'>;
  readonly #machine: HostedStateMachine;
  readonly #planned = new Map<string, AgreedIndex>();
  readonly #captured = new Map<string, Record<CaptureForm, Iterator<Uint8Array>>>();

  constructor(state: Pick<ReplicatedState, 'appliedIndex' | 'capture'>, machine: HostedStateMachine) {
    this.#state = state;
    this.#machine = machine;
  }

  captureSnapshot(id: string): SnapshotDescription {
    const captured = this.#state.capture();
    this.#keep(id, captured);
    return captured.description;
  }

  plan(id: string, agreedIndex: SharedArrayBuffer): void {
    this.#planned.set(id, new AgreedIndex(agreedIndex));
    this.captureDue();
  }

  progress(id: string): CaptureProgress {
    this.captureDue();
    return { appliedIndex: this.#state.appliedIndex, isCaptured: this.#captured.has(id) };
  }

  nextSlice(id: string, form: CaptureForm): Uint8Array | null {
    const slice = must(this.#captured.get(id), 'a captured state')[form].next();
    return slice.done === true ? null : slice.value;
  }

  release(id: string): void {
    this.#planned.delete(id);
    this.#captured.delete(id);
  }

  /** Splits entries that are about to be applied at each planned index. Call `captureDue` before each part. */
  split(runs: readonly EntryRun[]): (readonly EntryRun[])[] {
    if (this.#planned.size === 0) return [runs];
    const { firstIndex } = must(runs[0], 'a run');
    const lastIndex = lastIndexOf(must(runs.at(-1), 'a run'));
    const agreedIndexes = Array.from(this.#planned.values(), (agreed) => agreed.raise(lastIndex));
    for (const index of agreedIndexes)
      if (index !== null && firstIndex <= index && index < lastIndex)
        return splitRuns(runs, index).flatMap((part) => this.split(part));
    return [runs];
  }

  captureDue(): void {
    const { appliedIndex } = this.#state;
    for (const [id, agreed] of this.#planned) {
      if (agreed.raise(appliedIndex) !== appliedIndex) continue;
      this.#planned.delete(id);
      this.#keep(id, this.#machine.capture());
    }
  }

  #keep(id: string, captured: CapturedState): void {
    this.#captured.set(id, {
      bytes: captured.serialize()[Symbol.iterator](),
      hash: digestInSlices(captured.serialize()),
    });
  }
}
