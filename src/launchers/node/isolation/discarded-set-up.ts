/** Warns of what a set-up loses where each test gets a new cluster: its writes, watches, views and Kafka clients. */
import { warn } from '../../../base/errors/warn.ts';
import { NODE_EACH_TEST_HOOK as REMEDY } from '../../../service/isolation/set-up-faults.ts';

type Loss = 'write' | 'watch' | 'client' | 'address';

const OR_KEEP = "or pass betweenTests: 'keep' to share one cluster";
const WARNINGS: Readonly<Record<Loss, string>> = {
  write: `A write from before the tests is discarded, since each test gets a new cluster. Move shared set-up into ${REMEDY}.`,
  watch: `A watch, view or event stream from before the tests has ended, since each test gets a new cluster. Start it in ${REMEDY}, ${OR_KEEP}.`,
  address: `An address that was read before the tests is outdated, since each test gets a new cluster with new addresses. If a client needs it, create that client in ${REMEDY}, ${OR_KEEP}.`,
  client: `A client from before the tests has lost its brokers, since each test gets a new cluster with new addresses. Create it in ${REMEDY}, ${OR_KEEP}.`,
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

  /** Returns the same watch, view or event stream. */
  follow<Opened extends object>(opened: Opened): Opened {
    if (!this.isRunning) return opened;
    this.#open.add(opened);
    observeEnd(opened, () => void this.#open.delete(opened));
    return opened;
  }

  /** Call it before the cluster is replaced. Each kind of loss gets one warning. */
  warn(): void {
    if (this.#open.size > 0) this.#pending.add('watch');
    this.#open.clear();
    if (this.#pending.has('client')) this.#pending.delete('address');
    for (const loss of this.#pending) {
      if (!this.#warned.has(loss)) warn(WARNINGS[loss]);
      this.#warned.add(loss);
    }
  }
}

/** Gives the object its own methods. Behind a proxy, a test could not replace them with spies. */
function observeEnd(opened: object, onEnd: () => void): void {
  for (const name of [...CLOSING_METHODS, 'next', Symbol.asyncIterator]) {
    const method: unknown = Reflect.get(opened, name);
    if (typeof method !== 'function') continue;
    const value = (...given: unknown[]): unknown => {
      if (CLOSING_METHODS.includes(name)) onEnd();
      const result: unknown = Reflect.apply(method, opened, given);
      if (name === Symbol.asyncIterator && result !== opened) observeEnd(result as object, onEnd);
      if (name === 'next') (result as Promise<IteratorResult<unknown>>).then(({ done }) => done && onEnd(), onEnd);
      return result;
    };
    Object.defineProperty(opened, name, { value, writable: true, configurable: true });
  }
}
