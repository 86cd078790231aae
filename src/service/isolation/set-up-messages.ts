/**
 * Messages never become part of a baseline. This records the topics to which a set-up wrote, so that a failed test's
 * report can say that those messages are gone.
 */
import type { Cluster } from '../../index.ts';

/** The limit of one `countMessages()` call. */
const MAX_TOPICS = 1_000;
const MAX_NAMED = 4;

/** By topic. */
export type MessageCounts = ReadonlyMap<string, number>;

export class SetUpMessages {
  readonly #cluster: Cluster;
  readonly #written = new Set<string>();
  readonly #deleted = new Set<string>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async count(topics: Iterable<string>): Promise<MessageCounts> {
    const names = [...topics].slice(0, MAX_TOPICS);
    const counts = await this.#cluster.countMessages(names);
    return new Map(names.map((name, index) => [name, counts[index] ?? 0]));
  }

  noteSetUp(before: MessageCounts, after: MessageCounts): void {
    for (const [topic, count] of after)
      if (count > (before.get(topic) ?? 0) && this.#written.size < MAX_TOPICS) this.#written.add(topic);
  }

  /** Call it after each reset or clear. */
  async noteEmptying(): Promise<void> {
    if (this.#written.size === 0) return;
    for (const [topic, count] of await this.count(this.#written))
      if (count === 0 && this.#deleted.size < MAX_TOPICS) this.#deleted.add(topic);
    this.#written.clear();
  }

  /** For the next user of the cluster. */
  forget(): void {
    this.#written.clear();
    this.#deleted.clear();
  }

  /** `keptOption`: as the launcher spells it. */
  reportLines(keptOption: string): string[] {
    const latest = [...this.#deleted].slice(-MAX_NAMED);
    if (latest.length === 0) return [];
    const topics = `topic${this.#deleted.size > 1 ? 's' : ''} ${latest.join(', ')}${this.#deleted.size > MAX_NAMED ? ' and others' : ''}`;
    return [
      `  Set-up   messages that were written to ${topics} during a set-up were deleted before this test; send them in each test, or use a clear with the option ${keptOption}`,
    ];
  }
}
