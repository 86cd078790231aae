/** `takeSnapshot({ force: true })`: makes this process the controller, and its state that of the prefix. */
import { ADVICE } from '../base/errors/advice.ts';
import { invalid } from '../base/errors/errors.ts';
import { MAX_DELAY_MS } from '../consensus/client/start-options.ts';
import { endsBy, type Changes, type Deadline } from '../consensus/client/waiting.ts';
import type { Actor } from '../runtime/actor-system.ts';
import type { EtcdActors } from './etcd-actors.ts';

export class Takeover {
  readonly #log: Actor<EtcdActors['etcd-log']>;
  readonly #store: Actor<EtcdActors['metadata-store']>;
  readonly #changes: Changes;
  #callers = 0;

  constructor(log: Actor<EtcdActors['etcd-log']>, store: Actor<EtcdActors['metadata-store']>, changes: Changes) {
    this.#log = log;
    this.#store = store;
    this.#changes = changes;
  }

  /** A takeover ends with its last caller, so that no state is accepted after a timeout or an abort. */
  async force(deadline: Deadline): Promise<void> {
    this.#callers += 1;
    try {
      await endsBy(this.#takeOver(deadline), deadline);
    } finally {
      this.#callers -= 1;
      if (this.#callers === 0) this.#log.cancelTakeover().catch(() => undefined);
    }
  }

  /** Resolves once the store has applied the entry of a new term, so that its next snapshot is the newest. */
  async #takeOver(deadline: Deadline): Promise<void> {
    const log = this.#log.within(MAX_DELAY_MS);
    const store = this.#store.within(MAX_DELAY_MS);
    await log.beginTakeover();
    await this.#changes.until(async () => {
      const state = await log.takeover();
      if (state === 'refused')
        throw invalid(
          `No snapshot was saved, since another process uses this prefix. Stop all others before ${ADVICE.forceMethod}.`,
          { reason: 'forcedSnapshot' },
        );
      if (state !== 'done') return null;
      const { head } = await log.status();
      return ((await store.appliedIndex()) >= head.index && (await store.resultDifference()) === null) || null;
    }, deadline);
  }
}
