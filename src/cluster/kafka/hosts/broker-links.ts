/** The links between the brokers in this process, and the faults set on each. Faults survive a broker restart. */
import { invalid } from '../../../base/errors/errors.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { integer } from '../../../consensus/client/start-options.ts';
import type { BrokerLinkHandle } from '../cluster.ts';

export interface BrokerLinkFaults {
  readonly isCut: boolean;
  readonly delayMs: number;
}

interface LinkedBroker<Other> {
  readonly id: number;
  /** Replaces the link to `other`, and applies its current faults. */
  connect(other: Other): Promise<void>;
}

const SOUND: BrokerLinkFaults = { isCut: false, delayMs: 0 };
const MAX_DELAY_MS = 60_000;

export class BrokerLinks {
  readonly #faults = new Map<string, BrokerLinkFaults>();

  faultsBetween(one: number, other: number): BrokerLinkFaults {
    return this.#faults.get(keyOf(one, other)) ?? SOUND;
  }

  /** The ends of all links that are cut or slow. */
  faulty(): [number, number][] {
    const keys = [...this.#faults].filter(([, { isCut, delayMs }]) => isCut || delayMs > 0).map(([key]) => key);
    return keys.map((key) => key.split('-').map(Number) as [number, number]);
  }

  handle<Broker extends LinkedBroker<Broker>>(one: Broker, other: Broker): BrokerLinkHandle {
    if (one === other) throw invalid(`A link needs two different brokers, but got broker ${one.id} twice.`);
    const change = async (faults: Partial<BrokerLinkFaults>): Promise<void> => {
      this.#faults.set(keyOf(one.id, other.id), { ...this.faultsBetween(one.id, other.id), ...faults });
      await one.connect(other);
    };
    return {
      async cut(options?: unknown) {
        checkBothWays(options);
        return change({ isCut: true });
      },
      async delay(ms: unknown, options?: unknown) {
        checkBothWays(options);
        return change({ delayMs: integer(ms ?? null, 'ms', 0, [0, MAX_DELAY_MS]) });
      },
      heal: () => change(SOUND),
      status: () => ({
        ends: [Math.min(one.id, other.id), Math.max(one.id, other.id)],
        ...this.faultsBetween(one.id, other.id),
      }),
    };
  }
}

/** Refuses the option `from`, which node links take but broker links do not. */
function checkBothWays(options: unknown): void {
  if (typeof options === 'object' && options !== null) refuseUnknown(options, [], 'option');
}

function keyOf(one: number, other: number): string {
  return `${Math.min(one, other)}-${Math.max(one, other)}`;
}
