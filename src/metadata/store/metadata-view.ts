/**
 * `store.view()`: a copy of the metadata in the caller's own thread, kept up to date. `view-feed.ts` creates the image,
 * which all views of a host share. The results of a store's calls wait here until its views have caught up.
 */
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import { refuseUnknown } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from '../model.ts';
import type { CallLimits, Interruption } from '../../consensus/client/call.ts';
import { readCallArguments, readLogIndex, unreadable } from '../../consensus/client/options.ts';
import type { Wait } from '../../consensus/client/options.ts';
import { callerDeadline, checkDeadline, endsBy, timeoutMessage } from '../../consensus/client/waiting.ts';
import type { MetadataRouter } from './metadata-router.ts';
import type { ViewFeed } from './view-feed.ts';

type Truthy<Value> = Exclude<Value, false | 0 | '' | null | undefined>;

/**
 * A local copy of the metadata, never older than any result that its store has returned. Reads are synchronous and send
 * no message. Results are frozen, and a record, an array or the image stays the same object until it changes. Once the
 * view is closed, or its store or cluster has ended, everything but `close` throws `Stopped`, so that an outdated copy
 * is never mistaken for a current one.
 */
export interface MetadataView extends Disposable {
  /** The log index up to which the view is complete. */
  readonly index: number;
  /** For comparisons: the same object until something changes. */
  readonly image: object;
  getBroker(id: number): Readonly<BrokerInfo> | undefined;
  /** Sorted by id. */
  listBrokers(): readonly Readonly<BrokerInfo>[];
  getTopic(name: string): Readonly<TopicInfo> | undefined;
  /** Sorted by name. */
  listTopics(): readonly Readonly<TopicInfo>[];
  getPartition(topic: string, partition: number): Readonly<PartitionInfo> | undefined;
  /** Sorted by number. Empty for an unknown topic. */
  listPartitions(topic: string): readonly Readonly<PartitionInfo>[];
  /** Resolves once the view has reached `index`. Rejects with `Timeout`, `NoLeader`, `Aborted` or `Stopped`. */
  waitForIndex(index: number, o?: Wait): Promise<void>;
  /**
   * Calls `condition` now and after each change, and resolves with its first truthy value. Rejects with `Timeout`,
   * `Aborted`, `Stopped`, or the error of `condition`.
   */
  waitFor<Value>(condition: (view: MetadataView) => Value, o?: Wait): Promise<Truthy<Awaited<Value>>>;
  /** May be called more than once. */
  close(): void;
}

export interface OpenViewOptions {
  readonly router: MetadataRouter;
  readonly nodeId: number | null;
  /** The view no longer reads this feed. */
  closed(feed: ViewFeed): void;
}

export class OpenView implements MetadataView {
  readonly #options: OpenViewOptions;
  /** Null: the view is closed. */
  #feed: ViewFeed | null;

  constructor(options: OpenViewOptions) {
    this.#options = options;
    this.#feed = options.router.extension.views.join(this, options.nodeId);
  }

  /** Throws `Stopped` if the view is closed. */
  get feed(): ViewFeed {
    if (this.#feed === null) throw new ClusterError('Stopped', 'The view, its store or its cluster is closed.');
    return this.#feed;
  }

  get index(): number {
    return this.feed.index;
  }

  get image(): object {
    return this.feed.image;
  }

  getBroker(id: number): Readonly<BrokerInfo> | undefined {
    if (typeof id === 'string')
      throw invalid(
        "view.getBroker() got a string, but a broker's id is a number. For the key of an event, pass Number(event.key).",
      );
    return this.feed.image.brokers.get(id);
  }

  listBrokers(): readonly Readonly<BrokerInfo>[] {
    return this.feed.image.listBrokers();
  }

  getTopic(name: string): Readonly<TopicInfo> | undefined {
    return this.feed.image.findTopic(name)?.info;
  }

  listTopics(): readonly Readonly<TopicInfo>[] {
    return this.feed.image.listTopics();
  }

  getPartition(topic: string, partition: number): Readonly<PartitionInfo> | undefined {
    return this.feed.image.findPartition(topic, partition);
  }

  listPartitions(topic: string): readonly Readonly<PartitionInfo>[] {
    return this.feed.image.listPartitions(topic);
  }

  async waitForIndex(index: number, o?: Wait): Promise<void> {
    const { router } = this.#options;
    let options: CallLimits;
    try {
      readLogIndex(index, 'index');
      options = readCallArguments(o, router.options.proposalTimeoutMs);
    } catch (thrown) {
      throw unreadable(thrown);
    }
    await this.reach(index, options);
  }

  async waitFor<Value>(condition: (view: MetadataView) => Value, o?: Wait): Promise<Truthy<Awaited<Value>>> {
    if (typeof condition !== 'function') throw invalid('waitFor() takes a function, such as () => view.getBroker(1).');
    if (isObject(o)) refuseUnknown(o, ['timeoutMs', 'signal'], 'option');
    const { router } = this.#options;
    const deadline = callerDeadline(o, router.options.proposalTimeoutMs, "the view's condition to hold");
    const errorOf = (cause: Interruption): ClusterError =>
      cause === 'Timeout' ? new ClusterError(cause, timeoutMessage(deadline)) : router.neverSent(cause);
    const limits = { waiter: this, deadline: deadline.at, signal: deadline.signal ?? undefined, errorOf };
    for (;;) {
      const { index } = this;
      const value = await endsBy(Promise.resolve(condition(this)), deadline);
      if (value) return value as Truthy<Awaited<Value>>;
      checkDeadline(deadline);
      await this.feed.waitForIndex({ ...limits, index: index + 1 });
    }
  }

  reach(index: number, { deadline, signal }: CallLimits): Promise<void> {
    const errorOf = (cause: Interruption): ClusterError => this.#options.router.neverSent(cause);
    return this.feed.waitForIndex({ index, waiter: this, deadline, signal, errorOf });
  }

  close(): void {
    const feed = this.#feed;
    if (feed === null) return;
    this.#feed = null;
    feed.endWaits(this, 'Stopped');
    this.#options.router.extension.views.leave(this);
    this.#options.closed(feed);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
