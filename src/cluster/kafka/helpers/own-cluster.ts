/** Connects the test helpers to the cluster in this process: without sockets, and with direct access to its brokers. */
import { ClusterError } from '../../../base/errors/errors.ts';
import { isSettled, readersOf, subscriptionOf } from '../../../metadata/groups/readers.ts';
import type { GroupApi } from '../../../metadata/store/group-calls.ts';
import { REAL_CLOCK } from '../../../base/time/clock.ts';
import type { KafkaHost } from '../hosts/kafka-application.ts';
import type { HelperContext } from './helper-client.ts';
import { createPollDelay } from '../waits/poll-delay.ts';

/** `groups` is called only when needed, since a cluster with another state machine has none. */
export function connectOwnCluster(host: KafkaHost, groups: () => GroupApi, clock = REAL_CLOCK): HelperContext {
  const { changes, options } = host;
  const { brokers } = host.application;
  return {
    timeoutMs: options.proposalTimeoutMs,
    exchange: (broker, request) => brokers.exchange(broker, request),
    reachRegistry: () => host.application.registry.reach(),
    createPollDelay(deadline) {
      const sleep = async (ms: number): Promise<void> => {
        host.checkRuns();
        if (brokers.ids.length === 0) {
          throw new ClusterError('BrokerNotFound', 'This cluster has no brokers. Start it with the brokers option.');
        }
        await changes.next(deadline, ms);
      };
      return createPollDelay({ brokers, clock, sleep });
    },
    async describeGroup(_, groupId) {
      const group = await groups().describe(groupId);
      if (group === undefined) return null;
      const members = group.members.map(({ memberId }) => memberId).sort();
      return { isStable: isSettled(group), members, topics: subscriptionOf(group), readers: readersOf(group) };
    },
    readOffsets: (_, groupId) => groups().fetchOffsets(groupId),
    async watchPositions(groupId) {
      const { createRebalancer, watchFetches } = await import('../waits/consumer-positions.ts');
      const cluster = { brokers, state: host.application.isolation, groups: groups(), clock };
      const rebalance = createRebalancer(cluster.groups);
      return () => {
        const findMissing = watchFetches(cluster, groupId, rebalance);
        return (_, { members }, partitions) => findMissing(members.length, partitions);
      };
    },
  };
}
