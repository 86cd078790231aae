/** Asks the leader of a partition, which may be this broker, where the partition ends or to append a batch. */
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import type { PeerCall, PeerCalled, Question } from '../replication/peer-messages.js';
import type { ShareHost } from './host.js';

const MAX_WAIT_MS = 5_000;

export class LeaderCalls {
  readonly #host: ShareHost;
  readonly #open = new Map<Question, (end: number | null) => void>();

  constructor(host: ShareHost) {
    this.#host = host;
  }

  /** `done` gets the end of the committed messages, which then include the batch. Null: the outcome is unknown. */
  ask(call: Pick<PeerCall, 'topic' | 'partition' | 'batch'>, done: (end: number | null) => void): void {
    const { image, deadlines, shell, options } = this.#host;
    const leader = image.findPartition(call.topic, call.partition)?.leader ?? 0;
    const question = this.#host.newQuestion();
    const stopClock = deadlines.add(shell.now() + MAX_WAIT_MS, () => this.#open.get(question)?.(null));
    this.#open.set(question, (end) => {
      this.#open.delete(question);
      stopClock();
      done(end);
    });
    const message = { kind: 'call', question, ...call } as const;
    if (leader === 0 || leader === options.id) this.onMessage(options.id, message);
    else shell.sendToBroker(leader, message);
  }

  onMessage(from: number, message: PeerCall | PeerCalled): void {
    if (message.kind === 'called') {
      this.#open.get(message.question)?.(message.end);
      return;
    }
    this.#serve(message, (end) => {
      const answer = { kind: 'called', question: message.question, end } as const;
      if (from === this.#host.options.id) this.onMessage(from, answer);
      else this.#host.shell.sendToBroker(from, answer);
    });
  }

  #serve({ topic, partition, batch }: PeerCall, answer: (end: number | null) => void): void {
    const host = this.#host;
    const info = host.image.findTopic(topic)?.info;
    const replica = info && host.replicaOf(info, partition);
    const leadership = replica?.leadership ?? null;
    if (replica === undefined || leadership === null) answer(null);
    else if (batch === undefined) answer(leadership.knowsItsEnd ? leadership.highWatermark : null);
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
