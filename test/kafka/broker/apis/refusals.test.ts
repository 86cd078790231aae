/** How every API is refused, by a fault or by ACLs that allow a client nothing, some things, or everything. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { APIS } from '../../../../src/kafka/broker/apis/handlers.ts';
import {
  Operation,
  PatternType,
  Permission,
  ResourceType,
} from '../../../../src/kafka/broker/security/access-rules.ts';
import { ByteReader } from '../../../../src/kafka/protocol/bytes.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { readResponse, writeResponse } from '../../../../src/kafka/protocol/frames.ts';
import { makeBatch } from '../../../../src/kafka/protocol/records.ts';
import { saslAuthenticate, saslHandshake } from '../../../../src/kafka/protocol/schemas/authentication.ts';
import {
  apiVersions,
  describeCluster,
  describeTopicPartitions,
  metadata,
} from '../../../../src/kafka/protocol/schemas/cluster.ts';
import { listGroups } from '../../../../src/kafka/protocol/schemas/groups.ts';
import {
  describeDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from '../../../../src/kafka/protocol/schemas/operators.ts';
import { fetch, produce } from '../../../../src/kafka/protocol/schemas/records.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../../src/kafka/protocol/schemas/security.ts';
import { listTransactions } from '../../../../src/kafka/protocol/schemas/transactions.ts';
import { readRecorded } from '../../protocol/recorded.ts';
import { BrokerNetwork } from '../broker-network.ts';
import { createDisturbing } from '../disturbing.ts';

const test = suite('refusals');

const alice = { principal: 'User:alice', host: '127.0.0.1' };
const admin = { principal: 'User:admin', host: '127.0.0.1' };
const closed = { superUsers: ['User:admin'], isOpen: false };
const REFUSALS: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
];
/** Everybody may send these. Some of them tell only what the client may know. */
const FREE: ReadonlySet<unknown> = new Set([
  apiVersions,
  saslHandshake,
  saslAuthenticate,
  describeCluster,
  listGroups,
  listTransactions,
  renewDelegationToken,
  expireDelegationToken,
  describeDelegationToken,
]);

function errorsIn(value: unknown): number[] {
  if (value instanceof Uint8Array || typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, member]) =>
    /errorCode$/i.test(name) ? [member as number] : errorsIn(member),
  );
}

/** Later versions name topics by their ids. An unknown id is no secret. */
const NAMES_TOPICS = new Map<unknown, number>([
  [fetch, 12],
  [produce, 12],
]);

const recorded = readRecorded().filter(({ kind }) => kind === 'request');

for (const api of APIS.values()) {
  const version = NAMES_TOPICS.get(api) ?? api.newest;
  const { bytes } = must(
    recorded.find((each) => each.key === api.key && each.version === version),
    'a request',
  );
  // An unknown fetch session is refused before any permission is checked.
  const message = { ...api.request(version).read(new ByteReader(bytes)), sessionEpoch: -1 };

  test(`${api.name} can be refused by a fault`, async () => {
    const clients = createDisturbing(new BrokerNetwork(1).broker(1));
    await clients.disturb({ api: api.name, error: 7, afterEffect: false });
    const request = { api, message, header: { apiKey: api.key, version, correlationId: 0, clientId: null } };
    const errors: number[] = [];
    clients.send(request, (response) => {
      errors.push(...errorsIn(readResponse(api, version, Buffer.concat(writeResponse(request, response)).subarray(4))));
    });
    assert.ok(errors.includes(7), errors.join());
  });

  if (FREE.has(api)) continue;
  test(`${api.name} of a client without rights is refused`, () => {
    const network = new BrokerNetwork(1, closed);
    network.settle();
    const errors = errorsIn(network.ask(1, api, message, { client: alice, version }));
    assert.ok(errors.length > 0 && errors.every((code) => REFUSALS.includes(code)), errors.join());
  });
}

function createScenario() {
  const network = new BrokerNetwork(1, closed);
  for (const name of ['orders', 'secrets']) {
    network.metadata.accept('create_topic', { name, partitions: 1, replicationFactor: 1 });
  }
  network.publish();
  network.settle();
  const allow = (operation: number, resourceName: string): void => {
    const rule = {
      resourceType: ResourceType.Topic,
      resourceName,
      resourcePatternType: PatternType.Literal,
      principal: 'User:alice',
      host: '*',
      operation,
      permissionType: Permission.Allow,
    };
    const { results } = network.ask(1, createAcls, { creations: [rule] }, { client: admin });
    assert.is(results[0]?.errorCode, ErrorCode.NONE);
  };
  return { network, allow };
}

test('one request may be allowed in part', () => {
  const { network, allow } = createScenario();
  allow(Operation.Write, 'orders');
  const topicData = ['secrets', 'orders'].map((name) => {
    return { name, topicId: NO_UUID, partitionData: [{ index: 0, records: makeBatch('x') }] };
  });
  const { responses } = network.ask(
    1,
    produce,
    { acks: -1, timeoutMs: 1_000, topicData },
    { client: alice, version: 9 },
  );
  assert.equal(
    responses.map(({ name, partitionResponses }) => [name, partitionResponses[0]?.errorCode]),
    [
      ['orders', ErrorCode.NONE],
      ['secrets', ErrorCode.TOPIC_AUTHORIZATION_FAILED],
    ],
  );
});

test('a client learns only of the topics and operations that are allowed', () => {
  const { network, allow } = createScenario();
  allow(Operation.Read, 'orders');
  const asked = { topics: null, includeTopicAuthorizedOperations: true };
  const { topics } = network.ask(1, metadata, asked, { client: alice });
  const bits = (1 << Operation.Read) | (1 << Operation.Describe);
  assert.equal(
    topics.map(({ name, topicAuthorizedOperations }) => [name, topicAuthorizedOperations]),
    [['orders', bits]],
  );
  const pieces = network.ask(1, describeTopicPartitions, { topics: [] }, { client: alice }).topics;
  assert.equal(
    pieces.map(({ name }) => name),
    ['orders'],
  );
  assert.is(network.ask(1, metadata, asked, { client: admin }).topics.length, 2);
});

test('rules are listed and deleted by filters', () => {
  const { network, allow } = createScenario();
  allow(Operation.Read, 'orders');
  allow(Operation.Write, 'orders');
  allow(Operation.Write, 'orders');
  const filter = {
    resourceTypeFilter: ResourceType.Any,
    patternTypeFilter: PatternType.Any,
    resourceNameFilter: 'orders',
    operation: Operation.Any,
    permissionType: Permission.Any,
  };
  const list = (): number[] =>
    network
      .ask(1, describeAcls, filter, { client: admin })
      .resources.flatMap(({ acls }) => acls.map(({ operation }) => operation));
  assert.equal(list(), [Operation.Read, Operation.Write]);
  const filters = [{ ...filter, operation: Operation.Write }];
  const { filterResults } = network.ask(1, deleteAcls, { filters }, { client: admin });
  assert.is(filterResults[0]?.matchingAcls.length, 1);
  assert.equal(list(), [Operation.Read]);
});

test('without the option, there are no lists', () => {
  const network = new BrokerNetwork(1);
  network.settle();
  const filter = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  assert.is(network.ask(1, describeAcls, filter).errorCode, ErrorCode.SECURITY_DISABLED);
});

test.run();
