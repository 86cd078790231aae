/**
 * Stops and restarts one broker for many runs at once, since Kafka takes seconds for it. The broker is switched when
 * every run that has joined is waiting for that.
 */
import { EventEmitter, once } from 'node:events';
import { pause } from '../support/runtime/pause.ts';

export const STOPPED_ID = 3;

/** Runs that arrive within this time share the outage. */
const GATHER_MS = 300;

interface BrokerSwitch {
  stop(): Promise<unknown>;
  start(): Promise<unknown>;
}

export interface Participant {
  /** Resolves once the broker has stopped, or has started if it was down. */
  switchBroker(): Promise<void>;
  leave(): void;
}

export class Outages {
  readonly #broker: BrokerSwitch;
  #state: 'up' | 'down' | 'switching' = 'up';
  /** The runs that are sending requests. */
  #active = 0;
  /** The runs that wait for the next switch. */
  #waiting = 0;
  /** Emits `switched`, or `error`. */
  readonly #events = new EventEmitter().setMaxListeners(0);

  constructor(broker: BrokerSwitch) {
    this.#broker = broker;
  }

  /** Waits until the broker is up. */
  async join(): Promise<Participant> {
    while (this.#state !== 'up') await once(this.#events, 'switched');
    this.#active += 1;
    const leave = (): void => {
      this.#active -= 1;
      void this.#switchIfDue();
    };
    const switchBroker = async (): Promise<void> => {
      this.#waiting += 1;
      leave();
      await once(this.#events, 'switched');
    };
    return { switchBroker, leave };
  }

  async #switchIfDue(): Promise<void> {
    await pause(GATHER_MS);
    const before = this.#state;
    if (this.#active > 0 || before === 'switching' || (before === 'up' && this.#waiting === 0)) return;
    this.#state = 'switching';
    await (before === 'up' ? this.#broker.stop() : this.#broker.start()).catch((error: unknown) =>
      this.#events.emit('error', error),
    );
    this.#state = before === 'up' ? 'down' : 'up';
    this.#active = this.#waiting;
    this.#waiting = 0;
    this.#events.emit('switched');
  }
}
