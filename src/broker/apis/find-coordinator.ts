/** FindCoordinator: the broker for a consumer group or a transactional id. */
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { findCoordinator } from '../../kafka/protocol/schemas/groups.js';
import { COORDINATOR_KINDS } from '../../metadata/resource-settings.js';
import { Operation } from '../security/access-rules.js';
import { addressOf } from './shared/brokers.js';
import { defineHandler } from './shared/handler.js';

/** The key types for coordinators of groups and of transactions. The next one is for share groups. */
const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;
const LAST_KNOWN_KEY = 2;

export const findCoordinatorHandler = defineHandler({
  api: findCoordinator,
  authorize: ({ key, keyType }, access) => {
    const check = (each: string): ErrorNumber =>
      keyType === TRANSACTION_KEY
        ? access.transactionalId(Operation.Describe, each)
        : access.group(Operation.Describe, each);
    return key === '' ? { coordinatorKeys: check } : check(key);
  },
  errorResponse: ({ coordinatorKeys }, errorCode) => ({
    errorCode,
    coordinators: coordinatorKeys.map((key) => ({ key, nodeId: -1, host: '', port: -1, errorCode })),
  }),
  handle({ broker, request, respond, header }) {
    const keys = header.version >= 4 ? request.coordinatorKeys : [request.key];
    const coordinators = keys.map((key) => {
      const kind = COORDINATOR_KINDS[request.keyType];
      const chosen = kind === undefined ? undefined : broker.coordinators.find(kind, key);
      if (chosen === undefined) {
        const isKnown = request.keyType >= GROUP_KEY && request.keyType <= LAST_KNOWN_KEY;
        const errorCode = isKnown ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST;
        return { key, nodeId: -1, host: '', port: -1, errorCode };
      }
      return { key, nodeId: chosen.id, ...addressOf(chosen), errorCode: ErrorCode.NONE };
    });
    respond({ ...coordinators[0], coordinators });
  },
});
