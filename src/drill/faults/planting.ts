/** Shared by the faults that write an unexpected message into each partition of a topic that a client reads. */
import { plantings } from '../../cluster/kafka/report/call-log.ts';
import type { Aftermath } from '../recording.ts';
import type { FaultContext } from './fault.ts';
import { unusedKeys } from './unused-keys.ts';

/** Each partition gets one message for each value. */
export async function plant(context: FaultContext, values: readonly (Uint8Array | null)[]): Promise<void> {
  const { cluster, placeRequests, planted, wait } = context;
  const keys = unusedKeys(placeRequests.keys);
  const write = async (topic: string, partitions: readonly number[]): Promise<void> => {
    const messages = partitions.flatMap((partition) =>
      values.map((value) => ({ partition, key: Buffer.from(keys.next().value, 'latin1'), value })),
    );
    plantings.add(messages);
    planted.push(...(await cluster.topic(topic).send(messages, wait)));
  };
  // The planted messages precede the test's own. Otherwise the test could pass before the service crashes.
  let writing: Promise<void> | undefined;
  if (context.moment === 'first') context.onTopic((topic, count) => (writing = write(topic, [...Array(count).keys()])));
  await context.strike({
    async hold({ subject, partitions }) {
      await writing;
      // A consumer that starts at the log end would miss messages planted earlier.
      const isPast = ({ topic, partition, offset }: (typeof partitions)[number]): boolean =>
        topic === subject && (offset ?? 0) > (lastIn(planted, partition) ?? -1);
      await write(
        subject,
        partitions.filter(isPast).map(({ partition }) => partition),
      );
    },
  });
}

export function hasComePastPlanted({ requests, hit }: Aftermath): boolean {
  const isPast = (topic: string, partition: number, offset: number): boolean =>
    topic === hit.subject && offset > (lastIn(hit.planted, partition) ?? Infinity);
  return requests.some(
    ({ clientId, delivered, commits }) =>
      clientId === hit.clientId &&
      (delivered.some(({ topic, partition, to }) => isPast(topic, partition, to - 1)) ||
        commits.some(({ topic, partition, offset }) => isPast(topic, partition, offset))),
  );
}

function lastIn(planted: Aftermath['hit']['planted'], partition: number): number | undefined {
  return planted.findLast((each) => each.partition === partition)?.offset;
}
