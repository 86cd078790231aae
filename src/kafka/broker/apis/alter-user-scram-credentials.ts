/** AlterUserScramCredentials: sets and deletes the SCRAM credentials of users. */
import { must } from '../../../base/errors/assert.ts';
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { alterUserScramCredentials } from '../../protocol/schemas/security.ts';
import {
  keysOfSalted,
  MAX_ITERATIONS,
  MIN_ITERATIONS,
  SCRAM_MECHANISMS,
  type ScramMechanism,
} from '../../protocol/scram-proof.ts';
import type { AlterSettings } from '../../../metadata/settings/resource-settings.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import { Operation } from '../security/access-rules.ts';
import { encodeScramKeys, findScramKeys, scramSettingOf } from '../security/scram-credentials.ts';
import { storeSettings } from './shared/alter-settings.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';

type Upsertion = RequestOf<typeof alterUserScramCredentials>['upsertions'][number];
type Altered = ResponseOf<typeof alterUserScramCredentials>['results'][number];
type Problem = readonly [error: ErrorNumber, message: string];

const TWICE: Problem = [ErrorCode.DUPLICATE_RESOURCE, 'A request can change only one password per user.'];

export const alterUserScramCredentialsHandler = defineHandler({
  api: alterUserScramCredentials,
  authorize: (_, access) => access.cluster(Operation.Alter),
  errorResponse: ({ deletions, upsertions }, errorCode) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
    return { results: Array.from(users, (user) => ({ user, errorCode })) };
  },
  handle({ broker, request, respond }) {
    const changes = [
      ...request.deletions.map(({ name, mechanism }) => ({
        user: name,
        mechanism: mechanismOf(mechanism),
        given: null,
      })),
      ...request.upsertions.map((given) => ({ user: given.name, mechanism: mechanismOf(given.mechanism), given })),
    ];
    const alter = ([change, ...others]: readonly [Change, ...Change[]], done: (altered: Altered) => void): void => {
      const { user } = change;
      const problem = problemOf(broker.image, change) ?? (others.length === 0 ? null : TWICE);
      if (problem !== null) done({ user, errorCode: problem[0], errorMessage: problem[1] });
      else storeSettings(broker, settingsOf(change), (outcome) => done({ user, ...outcome }));
    };
    mapConcurrently([...Map.groupBy(changes, ({ user }) => user).values()], alter, (results) => respond({ results }));
  },
});

/** Maps Kafka's mechanism number, which starts at 1, to the mechanism. */
function mechanismOf(number: number): ScramMechanism | undefined {
  return SCRAM_MECHANISMS[number - 1];
}

interface Change {
  readonly user: string;
  readonly mechanism: ScramMechanism | undefined;
  /** Null: the password is deleted. */
  readonly given: Upsertion | null;
}

function settingsOf({ user, mechanism, given }: Change): AlterSettings {
  const known = must(mechanism, 'a known mechanism');
  const value = given === null ? null : encodeScramKeys(keysOfSalted(given.saltedPassword, known, given));
  return { kind: 'user', name: user, changes: [{ setting: scramSettingOf(known), value }] };
}

function problemOf(image: ViewImage, { user, mechanism, given }: Change): Problem | null {
  if (user === '') return [ErrorCode.UNACCEPTABLE_CREDENTIAL, 'The user name must not be empty.'];
  if (mechanism === undefined) return [ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'unknown SCRAM mechanism'];
  if (given === null) {
    const isKnown = findScramKeys(image, user, mechanism) !== null;
    return isKnown
      ? null
      : [
          ErrorCode.RESOURCE_NOT_FOUND,
          `User "${user}" has no ${mechanism} credential that was set through the Admin API.`,
        ];
  }
  if (given.iterations >= MIN_ITERATIONS && given.iterations <= MAX_ITERATIONS) return null;
  const range = `${MIN_ITERATIONS} to ${MAX_ITERATIONS}`;
  return [
    ErrorCode.UNACCEPTABLE_CREDENTIAL,
    `The number of iterations must be from ${range}, but got ${given.iterations}.`,
  ];
}
