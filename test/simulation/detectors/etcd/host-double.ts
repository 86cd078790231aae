/**
 * The host of one process, as its log sees it. It sends each write under the open admission, and again under the next
 * one if there is no answer, and it reads.
 */
import type { EngineToHost, HostToEngine } from '../../../../src/consensus/engine.ts';
import type { PackedPayloads } from '../../../../src/consensus/raft/entries.ts';
import { drawInteger, type Random } from '../../../../src/base/random/random.ts';
import { demand } from '../finding.ts';
import type { LogWitness } from './log-witness.ts';
import { packTexts, unpackTexts } from './store-double.ts';

export interface HostOptions {
  readonly writer: string;
  readonly random: Random;
  readonly witness: LogWitness;
  readonly post: (message: HostToEngine) => void;
}

const MAX_IN_ONE_MESSAGE = 8;

export class HostDouble {
  readonly #options: HostOptions;
  /** In the order of the calls. */
  readonly #unanswered = new Set<number>();
  #admission: number | null = null;
  #writes = 0;
  /** The number sent under the present or latest admission. */
  #sent = 0;
  #reads = 0;
  /** The end of the log when each read was sent. */
  readonly #asked = new Map<number, number>();
  readonly #askedController = new Set<number>();
  answeredReads = 0;
  #toldFirst: string | null = null;

  constructor(options: HostOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#unanswered.size === 0;
  }

  get isOpen(): boolean {
    return this.#admission !== null;
  }

  write(count: number): void {
    const names = Array.from({ length: count }, () => {
      this.#writes += 1;
      this.#unanswered.add(this.#writes);
      return this.#writes;
    });
    if (this.#admission !== null) this.#send(names, this.#admission);
  }

  /** Reads that are neither confirmed nor refused. Reads at the controller may be lost with it. */
  get waitingReads(): number {
    return [...this.#asked.keys()].filter((id) => !this.#askedController.has(id)).length;
  }

  read(toController: boolean): void {
    this.#reads += 1;
    if (toController) this.#askedController.add(this.#reads);
    this.#asked.set(this.#reads, this.#options.witness.lastIndex);
    this.#options.post({ kind: 'read', batch: { id: this.#reads, requests: [this.#reads] }, toController });
  }

  hear(message: EngineToHost): void {
    const first = (this.#toldFirst ??= message.kind === 'problem' ? null : message.kind);
    demand(first === null || first === 'leadership', 'leadership comes first', () => String(first));
    if (message.kind === 'readsRefused') for (const id of message.batches) this.#asked.delete(id);
    else if (message.kind === 'proposalsRefused') this.#refused(message.payloads);
    else if (message.kind === 'readAnswers') this.readAnswered(message.batch, message.index);
    else if (message.kind === 'leadership') this.#admit(message.leadership.admission);
  }

  /** Called by the store. `text` is one that was sent. */
  answered(text: string): void {
    const [writer, name] = text.split('/');
    const own = this.#options.writer;
    if (text.startsWith('controller ')) return;
    demand(writer === own, 'answers go to who asked', () => `${own} was told of ${text}`);
    this.#unanswered.delete(Number(name));
  }

  /** The callers get an error, so none of these writes may be in the log, now or later. */
  #refused(payloads: PackedPayloads): void {
    for (const text of unpackTexts(payloads)) {
      this.#options.witness.refused(text);
      this.#unanswered.delete(Number(text.split('/')[1]));
    }
  }

  /** Also called when a read is confirmed, since a store that happens to be further on would hide too low an index. */
  checkReadIndex(id: number, index: number): void {
    const least = this.#asked.get(id) ?? 0;
    demand(index >= least, 'linearizable reads', () => `read at ${index}, asked when the log ended at ${least}`);
  }

  readAnswered(id: number, index: number): void {
    this.checkReadIndex(id, index);
    if (this.#asked.delete(id)) this.answeredReads += 1;
  }

  #admit(admission: number | null): void {
    if (admission === this.#admission) return;
    this.#admission = admission;
    if (admission === null) return;
    this.#sent = 0;
    this.#send([...this.#unanswered], admission);
  }

  #send(names: readonly number[], admission: number): void {
    const { writer, random, witness, post } = this.#options;
    for (let from = 0; from < names.length;) {
      const to = from + drawInteger(random, 1, MAX_IN_ONE_MESSAGE + 1);
      const texts = names.slice(from, to).map((name) => {
        const text = `${writer}/${name}/${admission}`;
        witness.sending(text, { writer, admission, place: this.#sent });
        this.#sent += 1;
        return text;
      });
      post({ kind: 'propose', admission, payloads: packTexts(texts) });
      from = to;
    }
  }
}
