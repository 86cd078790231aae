/** A compacted topic that a client reads gets a new key without a value. It exposes crashes on null. */
import { randomInt } from 'node:crypto';
import type { Fault } from '../fault.js';
import { READS } from '../sites.js';

export const tombstone: Fault = {
  name: 'tombstone',
  site: READS,
  permitsNothing: true,
  obstacle: ({ topic }) =>
    topic?.config.extra['cleanup.policy']?.includes('compact') === true ? null : 'no client reads a compacted topic',
  describe: ({ client, subject }) => `The compacted ${subject}, which ${client} reads, got a new key without a value.`,
  remedy: 'Treat a message whose value is null as the deletion of its key, also of a key that you have never seen.',
  async inject(scene) {
    const { cluster, wait } = scene;
    const offsets = new Map<number, number>();
    const write = async (topic: string, partitions: readonly number[]): Promise<void> => {
      // Digits can be read as text, as a number and as JSON, and eight bytes also as a long.
      const messages = partitions.map((partition) => ({ partition, key: String(randomInt(1e7, 1e8)), value: null }));
      for (const sent of await cluster.topic(topic).send(messages, wait)) offsets.set(sent.partition, sent.offset);
    };
    // Behind the test's own messages, a crash would come after the test has seen all that it waits for.
    let writing: Promise<void> | undefined;
    scene.onTopic(
      (topic, count) =>
        (writing = write(
          topic,
          Array.from({ length: count }, (_, at) => at),
        )),
    );
    const sprung = await scene.watch({
      async hold({ subject, partitions }) {
        await writing;
        // A consumer that begins at the end would miss those.
        const passed = partitions.filter(
          (at) => at.topic === subject && (at.offset ?? 0) > (offsets.get(at.partition) ?? -1),
        );
        await write(
          subject,
          passed.map(({ partition }) => partition),
        );
      },
    });
    scene.mark(sprung, null);
    await sprung.handle.answered(wait);
  },
  hasRecovered: ({ requests, hit }) =>
    requests.some(
      ({ clientId, delivered }) => clientId === hit.clientId && delivered.some(({ topic }) => topic === hit.subject),
    ),
};
