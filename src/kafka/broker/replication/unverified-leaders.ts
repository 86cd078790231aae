/** The partitions that this broker should lead, while it compares their logs. `comparison.ts` makes the choice. */
import type { AlterIsr } from '../../../metadata/operations.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { LogFolder } from '../log-folder.ts';
import type { PartitionKey, PartitionState } from '../log/partition-state.ts';
import type { BrokerOptions, BrokerShell } from '../shell.ts';
import { compareLogs, type Candidate, type Comparison } from './comparison.ts';
import type { Replica } from './replica.ts';

const RETRY_AFTER_MS = 500;

export type IsrChange = Pick<AlterIsr, 'isr' | 'isrEpochs' | 'successor'>;

interface Host {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly logs: LogFolder;
  readonly image: ViewImage;
  readonly brokerEpoch: number;
  readonly runningIds: ReadonlySet<number>;
  followersOf(state: PartitionState): Candidate[];
  alterIsr(state: PartitionState, change: IsrChange, failed: () => void): void;
}

interface Unproven {
  readonly replica: Replica;
  readonly since: number;
  /**
   * The replica has already led in this epoch, or has requested a successor. Such a request may still change the ISR.
   */
  needsNewEpoch: boolean;
  nextAt: number;
}

export class UnverifiedLeaders {
  readonly #broker: Host;
  readonly #waiting = new Map<PartitionKey, Unproven>();

  constructor(broker: Host) {
    this.#broker = broker;
  }

  get keys(): Iterable<PartitionKey> {
    return this.#waiting.keys();
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  add(replica: Replica, needsNewEpoch: boolean): void {
    this.#waiting.set(replica.state.key, { replica, since: this.#broker.shell.now(), needsNewEpoch, nextAt: 0 });
  }

  delete(key: PartitionKey): void {
    this.#waiting.delete(key);
  }

  /** Begins to lead, or asks the metadata for a better leader, once enough followers have described their logs. */
  compare(key: PartitionKey, now: number): void {
    const unproven = this.#waiting.get(key);
    if (unproven === undefined || now < unproven.nextAt) return;
    const { replica } = unproven;
    const { logs, options } = this.#broker;
    const verdict = compareLogs(this.#comparisonOf(unproven, now));
    if ('awaited' in verdict) {
      if (now - unproven.since < RETRY_AFTER_MS || !replica.isDamaged) return;
      const advice = 'or set unclean.leader.election.enable to accept a loss';
      logs.report(replica.state, `is damaged here; start broker ${verdict.awaited.join(' and ')}, ${advice}`);
      return;
    }
    const { best, isr, lost } = verdict;
    const leads = best.id === options.id && !unproven.needsNewEpoch;
    if (lost > 0 || (leads && replica.isDamaged)) {
      const loss = lost > 0 ? `has lost the messages of ${lost} committed offsets` : 'may have lost its last messages';
      logs.reportLoss(replica.state, `${loss}: no replica is intact, and broker ${best.id} has the best log`);
    }
    if (leads) this.#lead(replica, now);
    else this.#handOver(unproven, best, isr);
  }

  #lead(replica: Replica, now: number): void {
    this.#broker.logs.attempt(replica, () => {
      replica.leadWithOwnLog(now);
      this.#broker.logs.report(replica.state, null);
      this.#waiting.delete(replica.state.key);
    });
  }

  #handOver(unproven: Unproven, { id: successor }: Candidate, isr: readonly Candidate[]): void {
    unproven.needsNewEpoch = true;
    unproven.nextAt = Infinity;
    const change = { successor, isr: isr.map(({ id }) => id), isrEpochs: isr.map(({ epoch }) => epoch) };
    this.#broker.alterIsr(unproven.replica.state, change, () => {
      unproven.nextAt = this.#broker.shell.now() + RETRY_AFTER_MS;
    });
  }

  #comparisonOf({ replica, since }: Unproven, now: number): Comparison {
    const { options, brokerEpoch, image, runningIds } = this.#broker;
    const { state, position, checkpoint, log, isDamaged } = replica;
    const candidates = [
      { ...position, id: options.id, epoch: brokerEpoch },
      ...this.#broker.followersOf(state),
    ] as const;
    const silent = state.replicas.flatMap((id) => {
      const info = image.brokers.get(id);
      // A broker without logs exists only in the metadata.
      if (info?.logs === undefined || candidates.some((each) => each.id === id)) return [];
      return { id, isUp: info.status === 'alive' || runningIds.has(id) };
    });
    const { allowsLoss = false } = state;
    const expected = isDamaged ? (checkpoint.bounds ?? { endOffset: Infinity, lastEpoch: -1 }) : log;
    return { candidates, expected, isr: state.isr, silent, waitedMs: now - since, allowsLoss };
  }
}
