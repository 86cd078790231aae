/**
 * Kafka holds the first members of a group for `group.initial.rebalance.delay.ms`. Here that delay is short or absent,
 * but some clients never look again for a topic that was missing when their group began. So the members also wait for
 * their missing topics, for as long as Kafka's delay would have lasted.
 */
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { Deadlines } from '../deadlines.ts';
import type { BrokerOptions, BrokerShell } from '../shell.ts';

interface Broker {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly deadlines: Deadlines;
  readonly image: ViewImage;
  whenAllKnow(isSo: () => boolean, done: () => void, timeoutMs: number): void;
}

export interface FirstJoin {
  /** The member's subscribed topics that do not exist yet. */
  readonly missing: readonly string[];
  readonly join: () => void;
}

export class FirstJoins {
  readonly #broker: Broker;
  /** By the id of their group. */
  readonly #held = new Map<string, FirstJoin[]>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  /**
   * `topicWaitMs`: how long a missing topic is waited for.
   * `askIfEmpty` finds out whether the group lacks members, since only then does Kafka wait.
   */
  add(groupId: string, first: FirstJoin, topicWaitMs: number, askIfEmpty: (done: (is: boolean) => void) => void): void {
    const { options, shell } = this.#broker;
    const known = this.#held.get(groupId);
    if (known !== undefined) known.push(first);
    else if (options.initialRebalanceDelayMs === 0 && first.missing.length === 0) first.join();
    else {
      const held = [first];
      const endsAt = shell.now() + topicWaitMs;
      const release = (): void => this.#release(groupId, held);
      this.#held.set(groupId, held);
      askIfEmpty((isEmpty) => {
        if (isEmpty) this.#awaitMembers(held, () => this.#awaitTopics(held, endsAt, release));
        else release();
      });
    }
  }

  /** Releases all held joins, so that none from one test takes effect in the next. */
  releaseAll(): void {
    for (const [groupId, held] of [...this.#held]) this.#release(groupId, held);
  }

  /**
   * Waits for further members. Otherwise the first one would receive all partitions and have to revoke them at once.
   */
  #awaitMembers(held: readonly FirstJoin[], done: () => void): void {
    const { deadlines, options, shell } = this.#broker;
    const before = held.length;
    const checkAgain = (): void => (held.length > before ? this.#awaitMembers(held, done) : done());
    if (options.initialRebalanceDelayMs === 0) done();
    else deadlines.add(shell.now() + options.initialRebalanceDelayMs, checkAgain);
  }

  /** Waits until all brokers know the topics, since the group leader may ask any of them. */
  #awaitTopics(held: readonly FirstJoin[], endsAt: number, done: () => void): void {
    const broker = this.#broker;
    const exists = (topic: string): boolean => broker.image.findTopic(topic) !== undefined;
    const allExist = (): boolean => held.every(({ missing }) => missing.every(exists));
    if (held.every(({ missing }) => missing.length === 0)) done();
    else broker.whenAllKnow(allExist, done, endsAt - broker.shell.now());
  }

  #release(groupId: string, held: FirstJoin[]): void {
    if (this.#held.get(groupId) === held) this.#held.delete(groupId);
    for (const { join } of held.splice(0)) join();
  }
}
