/** FindCoordinator: the broker for a consumer group or a transactional id. */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { findCoordinator } from '../../protocol/schemas/groups.ts';
import { COORDINATOR_KINDS } from '../../../metadata/settings/resource-settings.ts';
import { Operation } from '../security/access-rules.ts';
import { addressOf } from './shared/brokers.ts';
import { defineHandler } from './shared/handler.ts';
import { standardError } from './shared/kafka-messages.ts';

/**
 * The key types for coordinators of transactions, and of the state of share groups, which only Kafka's brokers ask for.
 */
const TRANSACTION_KEY = 1;
const SHARE_KEY = 2;
const KNOWS_SEVERAL_KEYS = 4;

const NO_NODE = { nodeId: -1, host: '', port: -1 };

export const findCoordinatorHandler = defineHandler({
  api: findCoordinator,
  authorize: ({ key, keyType, coordinatorKeys }, access) => {
    const check = (each: string): ErrorNumber => {
      if (keyType === TRANSACTION_KEY) return access.transactionalId(Operation.Describe, each);
      return access.group(Operation.Describe, each);
    };
    return coordinatorKeys.length > 0 ? { coordinatorKeys: check } : check(key);
  },
  errorResponse: ({ coordinatorKeys }, errorCode) => ({
    ...standardError(errorCode),
    coordinators: coordinatorKeys.map((key) => ({ key, ...NO_NODE, errorCode })),
  }),
  handle({ broker, access, request, respond, header }) {
    // A client that looks up coordinators does so again after NOT_COORDINATOR.
    broker.findings.exempt('not-coordinator', header.clientId);
    const kind = COORDINATOR_KINDS[request.keyType];
    const keys = header.version >= KNOWS_SEVERAL_KEYS ? request.coordinatorKeys : [request.key];
    const coordinators = keys.map((key) => {
      const chosen = kind === undefined ? undefined : broker.coordinators.find(kind, key);
      if (chosen === undefined) {
        const errorCode = kind === undefined ? ErrorCode.INVALID_REQUEST : ErrorCode.COORDINATOR_NOT_AVAILABLE;
        return {
          key,
          ...NO_NODE,
          errorCode,
          errorMessage:
            request.keyType === SHARE_KEY
              ? 'This cluster has no share coordinator: partition leaders keep the state of share groups.'
              : null,
        };
      }
      return {
        key,
        nodeId: chosen.id,
        ...addressOf({ broker, access }, chosen),
        errorCode: ErrorCode.NONE,
        errorMessage: '',
      };
    });
    const [first] = coordinators;
    respond({ ...first, errorMessage: first?.errorCode === ErrorCode.NONE ? 'NONE' : null, coordinators });
  },
});
