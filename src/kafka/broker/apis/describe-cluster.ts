/** DescribeCluster: lists the brokers without the topics, which Metadata would include. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeCluster } from '../../protocol/schemas/cluster.ts';
import { addressOf, runningBrokers } from './shared/brokers.ts';
import { allowEveryone, defineHandler, topLevelError } from './shared/handler.ts';

/** The endpoint type for brokers. Clients cannot connect to controllers here. */
const BROKERS = 1;
const CONTROLLERS = 2;

export const describeClusterHandler = defineHandler({
  api: describeCluster,
  authorize: allowEveryone,
  errorResponse: topLevelError,
  handle({ broker, access, request, respond }) {
    if (request.endpointType !== BROKERS) {
      const errorCode =
        request.endpointType === CONTROLLERS ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
      respond({ errorCode, clusterId: '', controllerId: -1, brokers: [] });
      return;
    }
    const running = runningBrokers(broker);
    const listed = request.includeFencedBrokers ? broker.image.listBrokers() : running;
    respond({
      errorCode: ErrorCode.NONE,
      clusterId: broker.options.clusterId,
      controllerId: running[0]?.id ?? -1,
      clusterAuthorizedOperations: access.operations(request.includeClusterAuthorizedOperations, 'Cluster'),
      brokers: listed.map((info) => {
        const { host, port } = addressOf({ broker, access }, info);
        return {
          brokerId: info.id,
          host,
          port,
          rack: info.rack === '' ? null : info.rack,
          isFenced: !running.includes(info),
        };
      }),
    });
  },
});
