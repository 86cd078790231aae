/** Warns of what a set-up loses where each test gets a new cluster: its writes, watches, views and Kafka clients. */
import { warn } from '../../errors/warn.js';

type Loss = 'write' | 'watch' | 'client';

const REMEDY = 'the hook before each test (beforeEach, or before.each in uvu)';
const OR_KEEP = "or pass betweenTests: 'keep' to share one cluster";
const WARNINGS: Readonly<Record<Loss, string>> = {
  write: `A write from before the tests is discarded, since each test gets a new cluster. Move shared set-up into ${REMEDY}.`,
  watch: `A watch, view or event stream from before the tests has ended, since each test gets a new cluster. Start it in ${REMEDY}, ${OR_KEEP}.`,
  client: `A client from before the tests has lost its brokers or its schema registry, since each test gets a new cluster with new addresses. Create it in ${REMEDY}, ${OR_KEEP}.`,
};
const CLOSING_METHODS: readonly PropertyKey[] = ['return', 'throw', 'close', Symbol.dispose, Symbol.asyncDispose];

export class DiscardedSetUp {
  isRunning = false;
  readonly #pending = new Set<Loss>();
  readonly #warned = new Set<Loss>();
  /** The watches, views and event streams that a set-up has opened, and that have not ended. */
  readonly #open = new Set<object>();

  /** Has no effect outside a set-up. */
  note(loss: Loss): void {
    if (this.isRunning) this.#pending.add(loss);
  }

  /** Returns what the caller gets instead of this watch, view or event stream. */
  follow<Opened extends object>(opened: Opened): Opened {
    if (!this.isRunning) return opened;
    this.#open.add(opened);
    return observeEnd(opened, () => void this.#open.delete(opened));
  }

  /** Call it before the cluster is replaced. Each kind of loss gets one warning. */
  warn(): void {
    if (this.#open.size > 0) this.#pending.add('watch');
    this.#open.clear();
    for (const loss of this.#pending) {
      if (!this.#warned.has(loss)) warn(WARNINGS[loss]);
      this.#warned.add(loss);
    }
  }
}

function observeEnd<Opened extends object>(opened: Opened, onEnd: () => void): Opened {
  const get = (_: object, name: PropertyKey): unknown => {
    const value: unknown = Reflect.get(opened, name);
    if (typeof value !== 'function' || name === 'constructor') return value;
    return (...given: unknown[]): unknown => {
      if (CLOSING_METHODS.includes(name)) onEnd();
      const result: unknown = Reflect.apply(value, opened, given);
      if (name === Symbol.asyncIterator) return observeEnd(result as object, onEnd);
      if (name === 'next') (result as Promise<IteratorResult<unknown>>).then(({ done }) => done && onEnd(), onEnd);
      return result;
    };
  };
  return new Proxy<Opened>(opened, { get });
}
