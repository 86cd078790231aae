/** What one client may do, while the cluster has access control lists. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import {
  accessRulesIn,
  CLUSTER_NAME,
  isAllowed,
  isAllowedSomewhere,
  Operation,
  ResourceType,
  type AuthorizationConfig,
  type Client,
} from '../security/access-rules.js';
import type { Broker } from '../broker.js';
import { findTopic, type NamedTopic } from './topics.js';
import { operationsOn } from './allowed-operations.js';

/** All methods with an error code return `NONE` if the client may perform the operation. */
export class Access {
  readonly broker: Broker;
  readonly #config: AuthorizationConfig;
  readonly #client: Client;

  constructor(broker: Broker, config: AuthorizationConfig, client: Client) {
    this.broker = broker;
    this.#config = config;
    this.#client = client;
  }

  may(operation: number, resourceType: number, resourceName: string): boolean {
    const rules = accessRulesIn(this.broker.image);
    return isAllowed(rules, this.#config, this.#client, { operation, resourceType, resourceName });
  }

  cluster(operation: number): ErrorNumber {
    const isSo = this.may(operation, ResourceType.Cluster, CLUSTER_NAME);
    return isSo ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  }

  topic(operation: number, name: string): ErrorNumber {
    return this.may(operation, ResourceType.Topic, name) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  /** An unknown id is no secret. */
  topicOrId(operation: number, topic: NamedTopic): ErrorNumber {
    const name = topic.name === '' ? findTopic(this.broker, topic)?.info.name : topic.name;
    return name === undefined ? ErrorCode.NONE : this.topic(operation, name);
  }

  group(operation: number, id: string): ErrorNumber {
    return this.may(operation, ResourceType.Group, id) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }

  transactionalId(operation: number, id: string): ErrorNumber {
    const isSo = this.may(operation, ResourceType.TransactionalId, id);
    return isSo ? ErrorCode.NONE : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  }

  createTopic(name: string): ErrorNumber {
    return this.cluster(Operation.Create) === ErrorCode.NONE ? ErrorCode.NONE : this.topic(Operation.Create, name);
  }

  /** A producer without transactions. */
  produceAnything(): ErrorNumber {
    const action = { operation: Operation.Write, resourceType: ResourceType.Topic };
    const isSo = isAllowedSomewhere(accessRulesIn(this.broker.image), this.#config, this.#client, action);
    return isSo ? ErrorCode.NONE : this.cluster(Operation.IdempotentWrite);
  }

  /** One bit for each operation that is allowed. `asAsked`: 0 or less if the client did not ask for them. */
  operations(resource: 'topic' | 'group' | 'cluster', name: string): number {
    const type = { topic: ResourceType.Topic, group: ResourceType.Group, cluster: ResourceType.Cluster }[resource];
    return operationsOn(resource, (operation) => this.may(operation, type, name));
  }
}
