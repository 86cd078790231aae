/**
 * Where the hashes are that the watch has not delivered yet. A linearizable read fetches them with the head of the log,
 * since their entries may be acknowledged already. A key of hashes is named after an entry of its own writer.
 */
import { lastIndexOf } from '../../consensus/raft/entries.ts';
import type { EtcdLogConfig } from './inputs.ts';
import { get, type KvOperation } from './kv.ts';
import { afterIndexes, hashesKey, keys, type LogBatch } from './layout.ts';

/** Some batches never get hashes, such as those without commands, or the last ones of a killed process. */
const MAX_BATCHES = 1_024;
const MAX_WRITERS = 8;

interface Span {
  readonly writer: string;
  readonly firstIndex: number;
  readonly lastIndex: number;
}

export class MissingHashes {
  readonly #writer: string;
  readonly #isNeeded: boolean;
  /** The latest batches of other processes whose hashes have not all come, in order. */
  #batches: Span[] = [];

  constructor({ writer, stateMachine, checksResults }: EtcdLogConfig) {
    this.#writer = writer;
    this.#isNeeded = stateMachine !== undefined && checksResults === true;
  }

  follow(batch: LogBatch): void {
    const { writer, firstIndex } = batch;
    if (!this.#isNeeded || writer === this.#writer) return;
    if (this.#batches.push({ writer, firstIndex, lastIndex: lastIndexOf(batch) }) > MAX_BATCHES) this.#batches.shift();
  }

  /** A process publishes in order, so all its hashes up to this index have come. */
  received(index: number): void {
    const writer = this.#batches.find((each) => each.firstIndex <= index && index <= each.lastIndex)?.writer;
    if (writer === undefined) return;
    this.#batches = this.#batches.filter((each) => each.writer !== writer || each.lastIndex > index);
  }

  /** `knownIndex`: the last entry that this process has seen. */
  reads(knownIndex: number): KvOperation[] {
    if (!this.#isNeeded) return [];
    const byWriter = new Map<string, Span>();
    for (const batch of this.#batches.toReversed())
      byWriter.set(batch.writer, { ...batch, lastIndex: (byWriter.get(batch.writer) ?? batch).lastIndex });
    const spans = [...byWriter.values()].slice(0, MAX_WRITERS);
    return [
      ...spans.map(({ firstIndex, lastIndex }) => get(hashesKey(firstIndex), { to: hashesKey(lastIndex + 1) })),
      get(hashesKey(knownIndex + 1), { to: afterIndexes(keys.hashes) }),
    ];
  }
}
