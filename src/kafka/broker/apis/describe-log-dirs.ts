/** DescribeLogDirs: the folder of this broker's logs, and their disk usage. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeLogDirs } from '../../protocol/schemas/cluster.ts';
import { Operation } from '../security/access-rules.ts';
import { defineHandler, topLevelError } from './shared/handler.ts';
import { mergeTopics } from './shared/repeated-entries.ts';

type LogFolder = ResponseOf<typeof describeLogDirs>['results'][number];

export const describeLogDirsHandler = defineHandler({
  api: describeLogDirs,
  authorize: (_, access) => access.cluster(Operation.Describe),
  errorResponse: topLevelError,
  handle({ broker, request, respond }) {
    const wanted =
      request.topics?.map(({ topic, partitions }) => ({ name: topic, partitionIndexes: partitions })) ??
      broker.image.listTopics().map(({ name, numPartitions }) => ({
        name,
        partitionIndexes: Array.from({ length: numPartitions }, (_, partition) => partition),
      }));
    const topics = mergeTopics(wanted).map(({ name, partitionIndexes }): LogFolder['topics'][number] => {
      const info = broker.image.findTopic(name)?.info;
      const logs = partitionIndexes.flatMap((partitionIndex) => {
        const replica = info && broker.replicaOf(info, partitionIndex);
        if (replica === undefined) return [];
        const { log, highWatermark } = replica;
        const offsetLag = Math.max(0, highWatermark - log.endOffset);
        return [{ partitionIndex, partitionSize: log.bytes, offsetLag, isFutureKey: false }];
      });
      return { name, partitions: logs };
    });
    const folder = {
      errorCode: ErrorCode.NONE,
      logDir: broker.options.folder,
      ...broker.logs.space,
      topics: topics.filter(({ partitions }) => partitions.length > 0),
    };
    respond({ errorCode: ErrorCode.NONE, results: [folder] });
  },
});
