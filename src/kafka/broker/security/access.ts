/** What one client may do. Without ACLs, it may do everything. */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NOT_REQUESTED } from '../../protocol/fields.ts';
import type { Broker } from '../broker.ts';
import {
  accessRulesIn,
  CLUSTER_NAME,
  isAllowed,
  isAllowedSomewhere,
  Operation,
  ResourceType,
  type AuthorizationConfig,
  type Client,
} from './access-rules.ts';

const SETTINGS = [Operation.DescribeConfigs, Operation.AlterConfigs];
const CHANGES = [Operation.Create, Operation.Alter, Operation.Describe];
const OPERATIONS = {
  Topic: [...SETTINGS, ...CHANGES, Operation.Read, Operation.Write, Operation.Delete],
  Group: [...SETTINGS, Operation.Read, Operation.Describe, Operation.Delete],
  Cluster: [...SETTINGS, ...CHANGES, Operation.ClusterAction, Operation.IdempotentWrite],
};

/** All methods with an error code return `NONE` if the client may perform the operation. */
export class Access {
  /** The address of the client. '' for the cluster itself. */
  readonly host: string;
  /** The name under which quotas count the client's bytes. */
  readonly user: string;
  /** Undefined for the cluster itself. */
  readonly listenerInfo: Client['listenerInfo'];
  readonly #broker: Broker;
  readonly #subject: readonly [AuthorizationConfig, Client] | null;

  /** `client` undefined: the cluster itself. */
  constructor(broker: Broker, client: Client | undefined) {
    const { authorization } = broker.options;
    this.host = client?.host ?? '';
    this.user = client?.principal.slice('User:'.length) ?? 'ANONYMOUS';
    this.listenerInfo = client?.listenerInfo;
    this.#broker = broker;
    this.#subject = authorization === null || client === undefined ? null : [authorization, client];
  }

  get isUnrestricted(): boolean {
    return this.#subject === null;
  }

  cluster(operation: number): ErrorNumber {
    return this.#may(operation, 'Cluster', CLUSTER_NAME) ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  }

  /** Newer versions name a topic by its id. An unknown id is no secret. */
  topic(operation: number, topic: string | { readonly name: string; readonly topicId: string }): ErrorNumber {
    const name = typeof topic === 'string' ? topic : topic.name || this.#broker.findTopicById(topic.topicId)?.info.name;
    const may = name === undefined || this.#may(operation, 'Topic', name);
    return may ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  allTopics(operation: number, names: readonly string[]): ErrorNumber {
    const may = names.every((name) => this.#may(operation, 'Topic', name));
    return may ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  group(operation: number, id: string): ErrorNumber {
    return this.#may(operation, 'Group', id) ? ErrorCode.NONE : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }

  transactionalId(operation: number, id: string): ErrorNumber {
    const may = this.#may(operation, 'TransactionalId', id);
    return may ? ErrorCode.NONE : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  }

  createTopic(name: string): ErrorNumber {
    return this.cluster(Operation.Create) === ErrorCode.NONE ? ErrorCode.NONE : this.topic(Operation.Create, name);
  }

  /** `owner`: a principal such as `User:alice`. Everyone may ask for a token of their own. */
  createToken(owner: string): ErrorNumber {
    const may = owner === `User:${this.user}` || this.#may(Operation.CreateTokens, 'User', owner);
    return may ? ErrorCode.NONE : ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
  }

  /** Authorizes a non-transactional producer. */
  produceAnything(): ErrorNumber {
    if (this.#subject === null) return ErrorCode.NONE;
    const action = { operation: Operation.Write, resourceType: ResourceType.Topic };
    const may = isAllowedSomewhere(accessRulesIn(this.#broker.image), ...this.#subject, action);
    return may ? ErrorCode.NONE : this.cluster(Operation.IdempotentWrite);
  }

  mayDescribe(resource: keyof typeof ResourceType, name = CLUSTER_NAME): boolean {
    return this.#may(Operation.Describe, resource, name);
  }

  /** The value of `authorizedOperations` in a response: one bit for each operation that is allowed. */
  operations(isRequested: boolean, resource: keyof typeof OPERATIONS, name = CLUSTER_NAME): number {
    if (!isRequested) return NOT_REQUESTED;
    if (resource === 'Cluster' && !this.mayDescribe(resource)) return 0;
    const hasSettings = resource !== 'Group' || this.#broker.settings.release.has('newCoordinator');
    const offered = OPERATIONS[resource].filter(
      (operation) => hasSettings || !SETTINGS.some((each) => each === operation),
    );
    const allowed = offered.filter((operation) => this.#may(operation, resource, name));
    return allowed.reduce<number>((bits, operation) => bits | (1 << operation), 0);
  }

  #may(operation: number, resource: keyof typeof ResourceType, resourceName: string): boolean {
    if (this.#subject === null) return true;
    const action = { operation, resourceType: ResourceType[resource], resourceName };
    return isAllowed(accessRulesIn(this.#broker.image), ...this.#subject, action);
  }
}
