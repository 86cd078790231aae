/** Asks the leader of a partition, which may be this broker, where the partition ends or to append a batch. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { PeerCall, PeerCalled, CorrelationId } from '../replication/peer-messages.ts';
import type { ShareHost } from './host.ts';

const MAX_WAIT_MS = 5_000;

export class LeaderCalls {
  readonly #host: ShareHost;
  readonly #open = new Map<CorrelationId, (end: number | null) => void>();

  constructor(host: ShareHost) {
    this.#host = host;
  }

  /** `done` gets the end of the committed messages, which then include the batch. Null: the outcome is unknown. */
  ask(call: Pick<PeerCall, 'topic' | 'partition' | 'batch'>, done: (end: number | null) => void): void {
    const { image, deadlines, shell, options } = this.#host;
    const leader = image.findPartition(call.topic, call.partition)?.leader ?? 0;
    const correlationId = this.#host.nextCorrelationId();
    const stopClock = deadlines.add(shell.now() + MAX_WAIT_MS, () => this.#open.get(correlationId)?.(null));
    this.#open.set(correlationId, (end) => {
      this.#open.delete(correlationId);
      stopClock();
      done(end);
    });
    const message = { kind: 'call', correlationId, ...call } as const;
    if (leader === 0 || leader === options.id) this.onMessage(options.id, message);
    else shell.sendToBroker(leader, message);
  }

  onMessage(from: number, message: PeerCall | PeerCalled): void {
    if (message.kind === 'called') {
      this.#open.get(message.correlationId)?.(message.end);
      return;
    }
    this.#serve(message, (end) => {
      const response = { kind: 'called', correlationId: message.correlationId, end } as const;
      if (from === this.#host.options.id) this.onMessage(from, response);
      else this.#host.shell.sendToBroker(from, response);
    });
  }

  #serve({ topic, partition, batch }: PeerCall, answer: (end: number | null) => void): void {
    const host = this.#host;
    const info = host.image.findTopic(topic)?.info;
    const replica = info && host.replicaOf(info, partition);
    const leadership = replica?.leadership ?? null;
    if (replica === undefined || leadership === null) answer(null);
    else if (batch === undefined) answer(leadership.hasReliableHighWatermark ? leadership.highWatermark : null);
    else {
      const append = () => leadership.append(batch, { unixMs: host.shell.unixMs(), transaction: null });
      const appended = host.logs.hasRoom(batch.length) ? host.logs.attempt(replica, append) : undefined;
      if (typeof appended !== 'object') {
        answer(null);
        return;
      }
      host.grew(replica, batch.length);
      leadership.whenCommitted(appended.lastOffset, host.deadlines, host.shell.now() + MAX_WAIT_MS, (error) =>
        answer(error === ErrorCode.NONE ? leadership.highWatermark : null),
      );
    }
  }
}
