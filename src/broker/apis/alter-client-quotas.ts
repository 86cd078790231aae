/** AlterClientQuotas: sets the byte rates at which clients may produce and fetch. */
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import { alterClientQuotas } from '../../kafka/protocol/schemas/quotas.js';
import { Operation } from '../security/access-rules.js';
import { changeSettings, CLIENT_ENTITY } from './shared/alter-settings.js';
import { defineHandler } from './shared/handler.js';
import { mapConcurrently } from './shared/map-concurrently.js';
import type { Outcome } from './shared/outcome.js';

type Entry = RequestOf<typeof alterClientQuotas>['entries'][number];
type Altered = ResponseOf<typeof alterClientQuotas>['entries'][number];

export const alterClientQuotasHandler = defineHandler({
  api: alterClientQuotas,
  authorize: (_, access) => access.cluster(Operation.AlterConfigs),
  errorResponse: ({ entries }, errorCode) => ({ entries: entries.map(({ entity }) => ({ entity, errorCode })) }),
  handle({ broker, request, respond }) {
    const alter = ({ entity, ops }: Entry, done: (altered: Altered) => void): void => {
      const finish = (outcome: Outcome): void => done({ ...outcome, entity });
      const [first, ...others] = entity;
      if (first?.entityType !== CLIENT_ENTITY || others.length > 0) {
        finish({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'quotas are possible for client ids only' });
        return;
      }
      const changes = ops.map(({ key, value, remove }) => ({ setting: key, value: remove ? null : String(value) }));
      const data = { kind: 'client', name: first.entityName ?? '', changes } as const;
      changeSettings(broker, data, request, finish);
    };
    mapConcurrently<Entry, Altered>(request.entries, alter, (entries) => respond({ entries }));
  },
});
