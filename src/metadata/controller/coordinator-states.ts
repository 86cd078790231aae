/** What the controller knows of the brokers that coordinate Kafka's clients. */
import { chooseCoordinator, chosenCoordinatorId, isServing } from '../coordinator-choice.ts';
import { listBrokers, type Image } from '../image.ts';
import type { BrokerInfo } from '../model.ts';
import type { BrokerSessions } from './broker-sessions.ts';

/** The ids of the first brokers that the cluster has started. They may be added later, and an unused element is 0. */
export type StartedIds = readonly number[] | Uint32Array;

export class CoordinatorStates {
  readonly #initialIds: StartedIds;
  readonly #sessions: Pick<BrokerSessions, 'isSilent'>;
  #seen: Image['brokers'] | null = null;
  #serving: readonly Readonly<BrokerInfo>[] = [];
  /** Without a broker that has logs, no timer depends on a coordinator. */
  #hasBrokers = false;

  constructor(initialIds: StartedIds, sessions: Pick<BrokerSessions, 'isSilent'>) {
    this.#initialIds = initialIds;
    this.#sessions = sessions;
  }

  areAllDown(image: Image): boolean {
    return this.#servingIn(image).length === 0 && this.#hasBrokers;
  }

  /** Identifies the registration of the group's coordinator. Null: it has none. */
  epochOf(image: Image, groupId: string): number | null {
    return this.#find(image, groupId)?.brokerEpoch ?? null;
  }

  /** A paused coordinator takes no heartbeats, well before it is fenced. */
  isDown(image: Image, groupId: string, now: number): boolean {
    const coordinator = this.#find(image, groupId);
    return coordinator === undefined ? this.#hasBrokers : this.#sessions.isSilent(coordinator, now);
  }

  #find(image: Image, groupId: string): Readonly<BrokerInfo> | undefined {
    const serving = this.#servingIn(image);
    const chosenId = chosenCoordinatorId(image, 'group', groupId);
    return serving.find(({ id }) => id === chosenId) ?? chooseCoordinator(groupId, serving, this.#initialIds);
  }

  /** A broker without logs exists only in the metadata. So do all stored brokers of a cluster that starts none. */
  #servingIn(image: Image): readonly Readonly<BrokerInfo>[] {
    if (image.brokers !== this.#seen) {
      this.#seen = image.brokers;
      const runsBrokers = this.#initialIds.some((id) => id > 0);
      const brokers = runsBrokers ? listBrokers(image).filter(({ logs }) => logs !== undefined) : [];
      this.#hasBrokers = brokers.length > 0;
      this.#serving = brokers.filter(isServing);
    }
    return this.#serving;
  }
}
