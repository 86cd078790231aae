/** DescribeUserScramCredentials: the users that Kafka's tools have created, with their mechanisms. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { describeUserScramCredentials } from '../../protocol/schemas/security.ts';
import { SCRAM_MECHANISMS } from '../../protocol/scram-proof.ts';
import { Operation } from '../security/access-rules.ts';
import { findScramKeys } from '../security/scram-credentials.ts';
import { defineHandler } from './shared/handler.ts';

type Described = ResponseOf<typeof describeUserScramCredentials>['results'][number];

export const describeUserScramCredentialsHandler = defineHandler({
  api: describeUserScramCredentials,
  authorize: (_, access) => access.cluster(Operation.Describe),
  errorResponse: ({ users }, errorCode) => ({ errorCode, results: (users ?? []).map(() => ({ errorCode })) }),
  handle({ broker: { image }, request, respond }) {
    const named = Map.groupBy(request.users ?? [], ({ name }) => name);
    const known = [...image.settings.values()].filter(({ kind }) => kind === 'user').map(({ name }) => name);
    const describe = (user: string): Described => {
      if ((named.get(user)?.length ?? 0) > 1) {
        const errorMessage = `User "${user}" is listed twice.`;
        return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] };
      }
      const credentialInfos = SCRAM_MECHANISMS.flatMap((mechanism, index) => {
        const keys = findScramKeys(image, user, mechanism);
        return keys === null ? [] : [{ mechanism: index + 1, iterations: keys.iterations }];
      });
      if (credentialInfos.length > 0) return { user, errorCode: ErrorCode.NONE, errorMessage: '', credentialInfos };
      const errorMessage = `User "${user}" has no credential that was set through the Admin API.`;
      return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos };
    };
    const results = (named.size === 0 ? known : [...named.keys()]).map(describe);
    respond({ errorCode: ErrorCode.NONE, errorMessage: '', results });
  },
});
