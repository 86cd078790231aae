/** A compacted topic that a client reads gets a new key without a value. It exposes crashes on null. */
import type { Fault } from './fault.js';
import { READS } from '../places/request-kinds.js';
import { isCompacted } from '../recording.js';
import { unusedKeys } from './unused-keys.js';

export const tombstone: Fault = {
  name: 'tombstone',
  requestKind: READS,
  permitsNothing: true,
  obstacle: ({ topic }) => (topic !== undefined && isCompacted(topic) ? null : 'no client reads a compacted topic'),
  describe: ({ client, subject }) => `The compacted ${subject}, which ${client} reads, got a new key without a value.`,
  async inject(context) {
    const { cluster, placeRequests, tombstones, wait } = context;
    const keys = unusedKeys(placeRequests.keys);
    const write = async (topic: string, partitions: readonly number[]): Promise<void> => {
      const messages = partitions.map((partition) => ({
        partition,
        key: Buffer.from(keys.next().value, 'latin1'),
        value: null,
      }));
      for (const sent of await cluster.topic(topic).send(messages, wait)) tombstones.set(sent.partition, sent.offset);
    };
    // The tombstones precede the test's own messages. Otherwise the test could pass before the service crashes.
    let writing: Promise<void> | undefined;
    if (context.moment === 'first')
      context.onTopic((topic, count) => (writing = write(topic, [...Array(count).keys()])));
    await context.strike({
      async hold({ subject, partitions }) {
        await writing;
        // A consumer that begins at the end would miss those.
        const isPast = ({ topic, partition, offset }: (typeof partitions)[number]): boolean =>
          topic === subject && (offset ?? 0) > (tombstones.get(partition) ?? -1);
        await write(
          subject,
          partitions.filter(isPast).map(({ partition }) => partition),
        );
      },
    });
  },
  /** The client has come past a tombstone. */
  hasRecovered({ requests, hit }) {
    const isPast = (topic: string, partition: number, offset: number): boolean =>
      topic === hit.subject && offset > (hit.tombstones.get(partition) ?? Infinity);
    return requests.some(
      ({ clientId, delivered, commits }) =>
        clientId === hit.clientId &&
        (delivered.some(({ topic, partition, to }) => isPast(topic, partition, to - 1)) ||
          commits.some(({ topic, partition, offset }) => isPast(topic, partition, offset))),
    );
  },
};
