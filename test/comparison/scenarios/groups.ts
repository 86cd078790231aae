/** Consumer groups under the classic protocol, the consumer protocol, and both at once. */
import * as fc from 'fast-check';
import { createAcls } from '../../../src/kafka/protocol/schemas/security.ts';
import { Operation, ResourceType } from '../../../src/kafka/broker/security/access-rules.ts';
import { defineScenario, operation } from '../scenario.ts';
import { classicOperations, MIN_SESSION_MS } from './shared/classic-operations.ts';
import { consumerOperations } from './shared/consumer-operations.ts';
import { administration } from './shared/group-administration.ts';
import { createTopics, groupState, type GroupState } from './shared/group-members.ts';
import { findCoordinators } from './shared/group-lookups.ts';

const LITERAL = 3;
const ALLOW = 3;
const common = { state: groupState, opening: ['createTopics'], closing: ['readAll'], recordedSeeds: 12 } as const;

const permissions = fc.subarray(
  [
    ...[Operation.Read, Operation.Describe, Operation.Delete].map((each) => [ResourceType.Group, '@g', each] as const),
    ...[Operation.Read, Operation.Describe].flatMap((each) =>
      ['@a', '@b', '@unknown'].map((name) => [ResourceType.Topic, name, each] as const),
    ),
  ],
  { minLength: 1, maxLength: 4 },
);

export const scenarios = [
  defineScenario<GroupState>({
    ...common,
    name: 'classic-groups',
    operations: { createTopics, ...classicOperations([0, 1, 2]), ...administration('classic') },
    length: [15, 40],
    settings: { 'group.min.session.timeout.ms': MIN_SESSION_MS },
  }),
  defineScenario<GroupState>({
    ...common,
    name: 'consumer-groups',
    operations: { createTopics, ...consumerOperations([0, 1, 2]), ...administration('consumers') },
    length: [15, 40],
  }),
  defineScenario<GroupState>({
    ...common,
    name: 'mixed-groups',
    // Kafka assigns ranges in the order of the ids, so only one member may have a generated one and no instance id.
    operations: {
      createTopics,
      ...classicOperations([0, 1], (place) => place === 1),
      ...consumerOperations([0, 1]),
      ...administration('classic', 'consumers'),
    },
    length: [15, 45],
  }),
  defineScenario<GroupState>({
    ...common,
    name: 'group-acls',
    operations: {
      createTopics,
      findCoordinators,
      ...classicOperations([0]),
      ...consumerOperations([0]),
      ...administration('classic', 'consumers'),
      allow: operation(6, permissions, async (clients, given, state: GroupState) => {
        const rule = { resourcePatternType: LITERAL, principal: 'User:%alice', host: '*', permissionType: ALLOW };
        const creations = given.map(([resourceType, resourceName, each]) => ({
          ...rule,
          resourceType,
          resourceName,
          operation: each,
        }));
        await clients.ask(createAcls, 3, { creations });
        state.user = '%alice';
      }),
      changeUser: operation(
        4,
        fc.constantFrom('admin', '%alice', '%alice', '%bob'),
        async (_, user, state: GroupState) => {
          state.user = user;
        },
      ),
    },
    length: [15, 35],
    share: 5,
    recordedSeeds: 8,
  }),
];
