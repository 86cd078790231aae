/** A client of the consumer protocol, in the group `readers`. */
import { must } from '../../../src/base/errors/assert.ts';
import type { ConsumerHeartbeat, ConsumerHeartbeatAnswer } from '../../../src/metadata/groups/operations.ts';
import { topicIdOf } from '../../../src/metadata/topic-id.ts';
import type { MetadataTester } from '../metadata-tester.ts';

export const GROUP = 'readers';

/** A client that adopts each assignment at once, unless the test makes it keep its partitions. */
export class Member {
  readonly id: string;
  readonly #metadata: MetadataTester;
  readonly #first: Partial<ConsumerHeartbeat>;
  epoch = 0;
  owned: ConsumerHeartbeatAnswer['assignment'] = [];

  constructor(metadata: MetadataTester, id: string, first: Partial<ConsumerHeartbeat> = {}) {
    this.#metadata = metadata;
    this.id = id;
    this.#first = { topics: ['orders'], ...first };
  }

  beat(more: Partial<ConsumerHeartbeat> = {}): ConsumerHeartbeatAnswer {
    const first = this.epoch === 0 ? { rebalanceTimeoutMs: 60_000, ...this.#first } : {};
    const { instanceId } = this.#first;
    const request = {
      groupId: GROUP,
      memberId: this.id,
      memberEpoch: this.epoch,
      owned: this.owned ?? [],
      ...(instanceId === undefined ? {} : { instanceId }),
      ...first,
      ...more,
    };
    const answer = this.#metadata.accept('consumer_group_heartbeat', request) as ConsumerHeartbeatAnswer;
    this.epoch = answer.memberEpoch;
    return answer;
  }

  /** Sends a heartbeat, and does what the answer says. */
  follow(more: Partial<ConsumerHeartbeat> = {}): void {
    const { assignment } = this.beat(more);
    if (assignment !== null) this.owned = assignment;
  }

  /** The answer to an earlier heartbeat was lost, so the member says everything again. */
  followLate(): void {
    this.follow({ rebalanceTimeoutMs: 60_000, topics: ['orders'] });
  }

  /** As `orders:0 orders:1`. */
  reads(): string {
    const topics = this.#metadata.ask('list_topics', {});
    return (this.owned ?? [])
      .flatMap(({ topicId, partitions }) => {
        const { name } = must(
          topics.find((topic) => topicIdOf(topic) === topicId),
          'the topic exists',
        );
        return partitions.map((partition) => `${name}:${partition}`);
      })
      .sort()
      .join(' ');
  }
}
