/**
 * The APIs for what Conclave does not set up, and the versions of AddPartitionsToTxn for brokers. Nothing here changes
 * Kafka.
 */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { oldestInKafka } from '../../../src/kafka/broker/apis/shared/old-versions.ts';
import { CLUSTER_NAME, Operation, Permission, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import type { Api } from '../../../src/kafka/protocol/api.ts';
import { NO_UUID, type Draft, type Fields } from '../../../src/kafka/protocol/fields.ts';
import { describeCluster, describeLogDirs } from '../../../src/kafka/protocol/schemas/cluster.ts';
import * as operators from '../../../src/kafka/protocol/schemas/operators.ts';
import { initProducerId } from '../../../src/kafka/protocol/schemas/records.ts';
import { createAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import { addPartitionsToTxn } from '../../../src/kafka/protocol/schemas/transactions.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { createTopic } from './shared/topics.ts';

interface State {
  clusterId: string;
  folder: string;
  producer: { producerId: number; producerEpoch: number };
}

const user = fc.constantFrom('admin', 'admin', '%alice');
const transactionalId = '@x';

/** Sends what `request` makes of the drawn arguments to broker 1, in any version. */
function sending<Request extends Fields, Given>(
  api: Api<Request>,
  given: fc.Arbitrary<Given>,
  request: (given: Given, state: State) => Draft<Request>,
) {
  const drawn = fc.tuple(versionOf(api, oldestInKafka(api as Api)), user, given);
  return operation(2, drawn, (clients, [version, by, each], state: State) =>
    clients.ask(api, version, request(each, state), { user: by }),
  );
}

/** Broker 1 follows partition 0 and has no replica of partition 1. Kafka would write a marker where it leads. */
const topics = fc.array(
  fc.record({ name: mostly(fc.constant('@a'), '@none'), partitions: fc.uniqueArray(fc.nat(2), { minLength: 1 }) }),
  { minLength: 1, maxLength: 2 },
);
const principal = fc.record({
  principalType: mostly(fc.constant('User'), 'Group'),
  principalName: fc.constantFrom('%alice', '%bob'),
});
const hmac = new Uint8Array(4);
const voter = fc.record({
  cluster: mostly(fc.constant('right'), 'wrong', null),
  voterId: mostly(fc.constant(77), -1),
  voterDirectoryId: mostly(fc.constant('AAAAAAAAAAAAAAAAAAAABw'), NO_UUID),
});
const clusterOf = (cluster: string | null, { clusterId }: State) => ({
  clusterId: cluster === 'right' ? clusterId : cluster,
});
const levels = fc.constantFrom<readonly [string, number]>(
  ['group.version', 1],
  ['transaction.version', 2],
  ['metadata.version', 33],
  ['kraft.version', 0],
  ['group.version', 9],
  ['metadata.version', 99],
  ['transaction.version', -1],
  ['unknown', 1],
  ['unknown', 0],
);

const additions = fc.tuple(
  versionOf(addPartitionsToTxn, 4),
  user,
  topics,
  fc.boolean(),
  mostly(fc.constant(null), 'producerId', 'producerEpoch'),
);
const add = operation(4, additions, async (clients, [version, by, named, verifyOnly, wrong], { producer }: State) => {
  const own = { transactionalId, ...producer, ...(wrong !== null && { [wrong]: producer[wrong] + 1 }) };
  const unique = [...new Map(named.map((topic) => [topic.name, topic])).values()];
  const request = { ...own, topics: [], transactions: [{ ...own, verifyOnly, topics: unique }] };
  const broker = await clients.coordinatorOf('transaction', transactionalId);
  await clients.ask(addPartitionsToTxn, version, request, { user: by, broker });
});

const rules = fc.constantFrom<readonly [number, string, number]>(
  [ResourceType.Cluster, CLUSTER_NAME, Operation.Alter],
  [ResourceType.Cluster, CLUSTER_NAME, Operation.ClusterAction],
  [ResourceType.User, 'User:%bob', Operation.CreateTokens],
);
const grant = operation(2, rules, (clients, [resourceType, resourceName, allowed]) => {
  const entry = { principal: 'User:%alice', host: '*', operation: allowed, permissionType: Permission.Allow };
  return clients.ask(createAcls, 3, { creations: [{ resourceType, resourceName, ...entry }] });
});

async function prepare(clients: Clients, _: null, state: State): Promise<void> {
  await createTopic(clients, '@a', [[2, 1], [2]]);
  state.clusterId = (await clients.look(describeCluster, 0, { includeClusterAuthorizedOperations: false })).clusterId;
  state.folder = must((await clients.look(describeLogDirs, 1, { topics: [] })).results[0], 'a folder').logDir;
  const broker = await clients.coordinatorOf('transaction', transactionalId);
  const { producerId, producerEpoch } = await clients.look(
    initProducerId,
    5,
    { transactionalId, transactionTimeoutMs: 600_000 },
    { broker },
  );
  state.producer = { producerId, producerEpoch };
}

export const scenarios = [
  defineScenario<State>({
    name: 'operators',
    state: () => ({ clusterId: '', folder: '', producer: { producerId: -1, producerEpoch: -1 } }),
    operations: {
      prepare: operation(0, fc.constant(null), prepare),
      grant,
      add,
      createToken: sending(
        operators.createDelegationToken,
        fc.tuple(fc.option(principal, { freq: 2 }), fc.array(principal, { maxLength: 2 })),
        ([owner, renewers]) => ({
          ownerPrincipalType: owner?.principalType,
          ownerPrincipalName: owner?.principalName,
          renewers,
          maxLifetimeMs: -1,
        }),
      ),
      renewToken: sending(operators.renewDelegationToken, fc.nat(9), (renewPeriodMs) => ({ hmac, renewPeriodMs })),
      expireToken: sending(operators.expireDelegationToken, fc.nat(9), (expiryTimePeriodMs) => ({
        hmac,
        expiryTimePeriodMs,
      })),
      describeTokens: sending(
        operators.describeDelegationToken,
        fc.option(fc.array(principal, { maxLength: 1 })),
        (owners) => ({ owners }),
      ),
      writeMarkers: sending(operators.writeTxnMarkers, topics, (named) => {
        const own = named.slice(0, 1).map(({ name, partitions }) => ({ name, partitionIndexes: partitions }));
        return {
          markers: [
            { producerId: 2 ** 50, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0, topics: own },
          ],
        };
      }),
      moveLogs: sending(
        operators.alterReplicaLogDirs,
        fc.tuple(fc.boolean(), topics),
        ([isOwn, named], { folder }) => ({
          dirs: [{ path: isOwn ? folder : '/elsewhere', topics: named.slice(0, 1) }],
        }),
      ),
      updateFeatures: sending(
        operators.updateFeatures,
        fc.tuple(
          fc.uniqueArray(levels, { maxLength: 2, selector: ([name]) => name }),
          mostly(fc.constant(1), 0, 2),
          fc.boolean(),
        ),
        ([updates, upgradeType, validateOnly]) => ({
          featureUpdates: updates.map(([feature, maxVersionLevel]) => ({ feature, maxVersionLevel, upgradeType })),
          validateOnly,
        }),
      ),
      unregisterBroker: sending(operators.unregisterBroker, fc.constantFrom(77, -1), (brokerId) => ({ brokerId })),
      unregisterController: sending(operators.unregisterController, fc.constantFrom(77, -1), (controllerId) => ({
        controllerId,
      })),
      addVoter: sending(
        operators.addRaftVoter,
        fc.tuple(voter, mostly(fc.constant(1), 0)),
        ([{ cluster, ...ids }, length], state) => ({
          ...clusterOf(cluster, state),
          ...ids,
          timeoutMs: 5_000,
          listeners: Array.from({ length }, () => ({ name: 'CONTROLLER', host: '127.0.0.1', port: 0 })),
        }),
      ),
      removeVoter: sending(operators.removeRaftVoter, voter, ({ cluster, ...ids }, state) => ({
        ...clusterOf(cluster, state),
        ...ids,
      })),
    },
    opening: ['prepare'],
    closing: [],
    length: [25, 50],
    share: 3,
    recordedSeeds: 8,
  }),
];
