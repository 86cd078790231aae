/** CreateAcls, DescribeAcls and DeleteAcls with all kinds of filters, and the operations that the rules then allow. */
import * as fc from 'fast-check';
import { Operation, PatternType, Permission, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { describeCluster, metadata } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import type { Clients } from '../clients.ts';
import { isForeign } from '../names.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { createTopic } from './shared/topics.ts';

const { Topic, Group, Cluster, TransactionalId, User } = ResourceType;
const { Literal, Prefixed, Match } = PatternType;
const ANY = 1;
/** Seldom, since such a value fails the whole request. */
const rarelyUnknown = (usual: fc.Arbitrary<number>) =>
  fc.oneof({ weight: 30, arbitrary: usual }, fc.constantFrom(0, 99));

const resourceType = rarelyUnknown(
  mostly(fc.constantFrom(Topic, Topic, Topic, Group, Cluster), TransactionalId, 6, User),
);
const resourceName = mostly(fc.constantFrom('@a', '@ab', '@', '*', 'kafka-cluster'), '', '@a b');
const host = mostly(fc.constant('*'), '127.0.0.1', '127.0.0.2', '127.0.0.0/8', '192.0.2.0/24', '::1/128', '', '1/99');
const anyOperation = rarelyUnknown(fc.integer({ min: Operation.All, max: Operation.TwoPhaseCommit }));
const permission = rarelyUnknown(fc.constantFrom(Permission.Allow, Permission.Allow, Permission.Deny));

const creation = fc
  .record({
    resourceType: mostly(resourceType, Topic, Topic, ANY),
    resourceName,
    resourcePatternType: rarelyUnknown(mostly(fc.constantFrom(Literal, Literal, Prefixed), Literal, ANY, Match)),
    principal: mostly(
      fc.constantFrom('User:%alice', 'User:%alice', 'User:%bob'),
      'User:*',
      'Group:%alice',
      '%alice',
      'User:',
    ),
    host,
    operation: mostly(anyOperation, Operation.All, Operation.All, ANY),
    permissionType: mostly(permission, Permission.Allow, Permission.Allow, ANY),
  })
  // Other runs must not see the rule.
  .filter((rule) => rule.principal.startsWith('User:%') || rule.resourceName.includes('@'));

const orAny = (value: fc.Arbitrary<number>) => fc.oneof(fc.constant(ANY), fc.constant(ANY), value);
const orNull = <Value>(value: fc.Arbitrary<Value>) => fc.oneof(fc.constant(null), value);

const filter = fc.record({
  resourceTypeFilter: orAny(resourceType),
  resourceNameFilter: orNull(resourceName),
  patternTypeFilter: orAny(rarelyUnknown(fc.constantFrom(Literal, Prefixed, Match, Match))),
  principalFilter: orNull(fc.constantFrom('User:%alice', 'User:%bob', 'User:*', '')),
  hostFilter: fc.oneof(fc.constant(null), orNull(host)),
  operation: fc.oneof(fc.constant(ANY), orAny(anyOperation)),
  permissionType: orAny(permission),
});
type Filter = typeof filter extends fc.Arbitrary<infer Given> ? Given : never;

/** Other runs must keep their rules. */
const ownFilter = filter.filter(
  ({ principalFilter, resourceNameFilter, patternTypeFilter }) =>
    principalFilter?.includes('%') === true ||
    (resourceNameFilter?.includes('@') === true && patternTypeFilter !== Match),
);

function describe(clients: Clients, [version, request]: readonly [number, Filter]): Promise<unknown> {
  return clients.ask(describeAcls, version, request, {
    broker: 2,
    normalise: ({ resources, ...rest }) => ({
      ...rest,
      resources: resources.filter(({ acls }) => acls.some(({ principal }) => !isForeign(principal))),
    }),
  });
}

const EVERYTHING = { resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY };

const operations = {
  createTopic: operation(0, fc.constant(null), (clients) => createTopic(clients, '@ab', [[1]])),
  create: operation(
    5,
    fc.tuple(versionOf(createAcls), fc.array(creation, { maxLength: 4 })),
    (clients, [version, creations]) => clients.ask(createAcls, version, { creations }),
  ),
  describe: operation(8, fc.tuple(versionOf(describeAcls), filter), describe),
  delete: operation(
    2,
    fc.tuple(versionOf(deleteAcls), fc.array(ownFilter, { maxLength: 3 })),
    (clients, [version, filters]) => clients.ask(deleteAcls, version, { filters }),
  ),
  allowed: operation(3, fc.constantFrom('%alice', '%alice', '%bob'), async (clients, user) => {
    const topics = [{ name: '@ab', topicId: NO_UUID }];
    await clients.ask(
      metadata,
      12,
      { topics, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true },
      { user },
    );
    await clients.ask(describeCluster, 2, { includeClusterAuthorizedOperations: true }, { user });
  }),
  deleteAll: operation(0, fc.constant(null), (clients) => {
    const byName = ['@a', '@ab', '@', '@a b'].map((resourceNameFilter) => ({ ...EVERYTHING, resourceNameFilter }));
    return clients.ask(deleteAcls, 3, { filters: [{ ...EVERYTHING, principalFilter: 'User:%alice' }, ...byName] });
  }),
};

export const scenarios = [
  defineScenario({
    name: 'acls',
    state: () => null,
    operations,
    opening: ['createTopic', 'create', 'create'],
    closing: ['allowed', 'deleteAll'],
    length: [5, 16],
    share: 5,
    recordedSeeds: 8,
  }),
];
