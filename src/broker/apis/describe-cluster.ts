/** DescribeCluster: lists the brokers without the topics, which Metadata would include. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { describeCluster } from '../../kafka/protocol/schemas/cluster.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { allowedOn } from './allowed-operations.js';
import type { Exchange } from './exchange.js';
import { addressOf, runningBrokers } from './metadata.js';

/** The kind of addresses requested. Clients cannot connect to controllers here. */
const BROKERS = 1;
const CONTROLLERS = 2;

export function answerDescribeCluster({
  broker,
  asked,
  answer,
}: Exchange<RequestOf<typeof describeCluster>, ResponseOf<typeof describeCluster>>): void {
  if (asked.endpointType !== BROKERS) {
    const errorCode =
      asked.endpointType === CONTROLLERS ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
    answer({ errorCode, clusterId: '', controllerId: -1, brokers: [] });
    return;
  }
  const running = runningBrokers(broker);
  const listed = asked.includeFencedBrokers ? broker.image.listBrokers() : running;
  answer({
    errorCode: ErrorCode.NONE,
    clusterId: broker.options.clusterId,
    controllerId: running[0]?.id ?? -1,
    clusterAuthorizedOperations: allowedOn('cluster', asked.includeClusterAuthorizedOperations),
    brokers: listed.map((info) => {
      const { host, port } = addressOf(info);
      return {
        brokerId: info.id,
        host,
        port,
        rack: info.rack === '' ? null : info.rack,
        isFenced: !running.includes(info),
      };
    }),
  });
}
