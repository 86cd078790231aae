/** The offsets of the last clear. Every broker has a copy, and one that starts again gets it from here. */
import { NOTHING_CLEARED, type ClearedOffsets } from '../../../kafka/broker/shortcuts/cleared-offsets.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { BrokerHost } from './broker-host.ts';

type Holder = Pick<BrokerHost, 'id' | 'queries' | 'shareCleared'>;

export class SharedClearedOffsets {
  readonly #listBrokers: () => readonly Holder[];
  #offsets = NOTHING_CLEARED;

  constructor(listBrokers: () => readonly Holder[]) {
    this.#listBrokers = listBrokers;
  }

  get offsets(): ClearedOffsets {
    return this.#offsets;
  }

  async deleteBefore(offsets: ClearedOffsets): Promise<void> {
    this.#offsets = offsets;
    const clear = async (host: Holder): Promise<void> => {
      if (await host.queries().clear(offsets)) return;
      throw new ClusterError('StorageFailed', `Broker ${host.id} cannot delete its messages. See status().`);
    };
    await Promise.all(this.#listBrokers().map(clear));
  }

  /** Call this when a broker's logs are wiped. Offsets may start again from 0, so lower commits become valid. */
  noteWipe(): void {
    if (this.#offsets.groups.size === 0) return;
    this.#offsets = { ...this.#offsets, groups: new Set() };
    for (const host of this.#listBrokers()) host.shareCleared();
  }
}
