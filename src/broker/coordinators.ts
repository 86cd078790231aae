/**
 * Which broker coordinates a group or a transactional id. Their state is in the metadata, so the choice only tells
 * clients where to send their requests. All brokers that know the same metadata make the same choice.
 */
import { hashOf } from '../metadata/buckets.js';
import { coordinatorResource, type CoordinatorKind } from '../metadata/settings/resource-settings.js';
import { settingsKey, type BrokerInfo } from '../metadata/model.js';
import type { ViewImage } from '../metadata/watching/view-image.js';

interface CoordinatingBroker {
  readonly options: { readonly initialIds?: readonly number[] };
  readonly image: ViewImage;
  readonly runningIds: ReadonlySet<number>;
}

/** Whether the broker serves clients, which a draining broker still does. */
export function isServing(info: Readonly<BrokerInfo> | undefined): boolean {
  return info?.status === 'alive' || info?.status === 'draining';
}

export class Coordinators {
  readonly #broker: CoordinatingBroker;
  /** The brokers whose coordinator role another broker has taken over. */
  readonly #replacedIds = new Set<number>();
  /** The settings keys of every group and transactional id that `moveCoordinator` has ever moved. */
  readonly #movedKeys = new Set<string>();

  constructor(broker: CoordinatingBroker) {
    this.#broker = broker;
  }

  /**
   * Each key ranks the brokers in its own order (rendezvous hashing), so a broker failure moves only that broker's
   * keys. As in Kafka, a broker that is added later takes no keys from the others.
   */
  find(kind: CoordinatorKind, key: string): Readonly<BrokerInfo> | undefined {
    const { image, options, runningIds } = this.#broker;
    const chosen = image.brokers.get(this.chosenId(kind, key) ?? 0);
    if (isServing(chosen)) return chosen;
    const serving = image.listBrokers().filter(isServing);
    const initial = serving.filter(({ id }) => options.initialIds?.includes(id) === true);
    const candidates = initial.length > 0 ? initial : serving.filter(({ id }) => runningIds.has(id));
    const hash = hashOf(key);
    return candidates.sort((one, other) => rankOf(hash, one.id) - rankOf(hash, other.id))[0];
  }

  /** The broker that `moveCoordinator` has chosen. */
  chosenId(kind: CoordinatorKind, key: string): number | undefined {
    const id = this.#broker.image.settings.get(settingsKey(coordinatorResource(kind, key)))?.values['broker'];
    return id === undefined ? undefined : Number(id);
  }

  /** Whether clients may have been sent to another broker than the current coordinator. */
  mayHaveMoved(kind: CoordinatorKind, key: string, coordinatorId: number): boolean {
    return this.#replacedIds.has(coordinatorId) || this.#movedKeys.has(settingsKey(coordinatorResource(kind, key)));
  }

  /** Call this with the image that was just replaced. */
  applyImage(before: ViewImage): void {
    const { image, runningIds } = this.#broker;
    if (image.brokers !== before.brokers) {
      for (const id of new Set([...before.brokers.keys(), ...image.brokers.keys()])) {
        // A broker that runs and has not served yet is starting together with this one.
        const isStarting = runningIds.has(id) && !isServing(before.brokers.get(id));
        if (!isServing(image.brokers.get(id)) && !isStarting) this.#replacedIds.add(id);
      }
    }
    if (image.settings === before.settings) return;
    for (const [key, { kind }] of image.settings) if (kind === 'coordinator') this.#movedKeys.add(key);
  }
}

/** The finalizer of MurmurHash3. Without it, keys that differ only at their end would rank the brokers alike. */
function rankOf(hash: number, brokerId: number): number {
  let rank = hash ^ Math.imul(brokerId, 0x9e3779b9);
  rank = Math.imul(rank ^ (rank >>> 16), 0x85ebca6b);
  rank = Math.imul(rank ^ (rank >>> 13), 0xc2b2ae35);
  return (rank ^ (rank >>> 16)) >>> 0;
}
