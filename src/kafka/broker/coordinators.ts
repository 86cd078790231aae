/**
 * Which broker coordinates a group or a transactional id. Their state is in the metadata, so the choice only tells
 * clients where to send their requests. All brokers that know the same metadata make the same choice.
 */
import {
  chooseCoordinator,
  chosenCoordinatorId,
  isServing,
  type InitialIds,
} from '../../metadata/coordinator-choice.ts';
import { coordinatorResource, type CoordinatorKind } from '../../metadata/settings/resource-settings.ts';
import { settingsKey, type BrokerInfo } from '../../metadata/model.ts';
import type { ViewImage } from '../../metadata/watching/view-image.ts';

interface CoordinatingBroker {
  readonly options: { readonly initialIds?: InitialIds };
  readonly image: ViewImage;
  readonly runningIds: ReadonlySet<number>;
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

  find(kind: CoordinatorKind, key: string): Readonly<BrokerInfo> | undefined {
    const { image, options, runningIds } = this.#broker;
    const chosen = image.brokers.get(this.chosenId(kind, key) ?? 0);
    if (isServing(chosen)) return chosen;
    const initialIds: InitialIds = options.initialIds ?? [];
    const known = image.listBrokers().filter(({ id }) => initialIds.includes(id) || runningIds.has(id));
    return chooseCoordinator(key, known.filter(isServing), initialIds);
  }

  /** The broker that `moveCoordinator` has chosen. */
  chosenId(kind: CoordinatorKind, key: string): number | undefined {
    return chosenCoordinatorId(this.#broker.image, kind, key);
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
