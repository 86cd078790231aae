/**
 * Counts the messages that Kafka clients write to one broker and read from it. It needs no timer, so a broker without
 * clients stays idle.
 */

/**
 * Message counts since the broker started or the cluster was reset. Replication is not counted, nor are reads by the
 * dashboard, the test helpers and the schema registry.
 */
export interface BrokerTraffic {
  readonly messagesIn: number;
  readonly bytesIn: number;
  /** An average over the last seconds, in which recent messages count most. */
  readonly messagesInPerSecond: number;
  readonly messagesOut: number;
  readonly bytesOut: number;
  readonly messagesOutPerSecond: number;
}

/** After this time, an old message counts for a third of a new one in the rate. */
const RATE_MS = 3_000;

export class Flow {
  messages = 0;
  bytes = 0;
  #perSecond = 0;
  #countedAt = 0;

  add(messages: number, bytes: number, now: number): void {
    this.#perSecond = this.messagesPerSecond(now) + (messages * 1_000) / RATE_MS;
    this.#countedAt = now;
    this.messages += messages;
    this.bytes += bytes;
  }

  messagesPerSecond(now: number): number {
    return this.#perSecond * Math.exp((this.#countedAt - now) / RATE_MS);
  }
}

export class Traffic {
  written = new Flow();
  read = new Flow();
  /** The number of messages that were written, by the name of each topic. */
  readonly byTopic = new Map<string, number>();

  reset(): void {
    this.byTopic.clear();
    this.written = new Flow();
    this.read = new Flow();
  }

  report(now: number): BrokerTraffic {
    const { written, read } = this;
    return {
      messagesIn: written.messages,
      bytesIn: written.bytes,
      messagesInPerSecond: written.messagesPerSecond(now),
      messagesOut: read.messages,
      bytesOut: read.bytes,
      messagesOutPerSecond: read.messagesPerSecond(now),
    };
  }
}
