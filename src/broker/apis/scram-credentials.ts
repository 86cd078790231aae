/**
 * Users that Kafka's tools create: DescribeUserScramCredentials and AlterUserScramCredentials. The metadata contain the
 * keys of each user as its settings, one for each mechanism, and never a password.
 */
import { must } from '../../assert.js';
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type { alterUserScramCredentials, describeUserScramCredentials } from '../../kafka/protocol/schemas/security.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { settingsKey } from '../../metadata/model.js';
import type { AlterSettings } from '../../metadata/resource-settings.js';
import type { ViewImage } from '../../metadata/watching/view-image.js';
import { askEach } from './ask-each.js';
import { storeSettings } from './change-settings.js';
import type { Exchange } from './exchange.js';
import {
  MIN_ITERATIONS,
  HASHES,
  keysOfSalted,
  MAX_ITERATIONS,
  SCRAM_MECHANISMS,
  type ScramKeys,
  type ScramMechanism,
} from '../../kafka/protocol/scram-proof.js';
import { groupBy } from './repeated-entries.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;

const STORED = /^iterations=(\d+),salt=([^,]*),stored_key=([^,]+),server_key=([^,]+)$/;

/** Null: no tool has set a password of this user for the mechanism. */
export function findScramKeys({ settings }: ViewImage, user: string, mechanism: ScramMechanism): ScramKeys | null {
  const stored = settings.get(settingsKey({ kind: 'user', name: user }))?.values[settingOf(mechanism)] ?? '';
  const [, iterations, ...texts] = STORED.exec(stored) ?? [];
  const [salt, storedKey, serverKey] = texts.map((text) => Buffer.from(text, 'base64'));
  if (salt === undefined || storedKey === undefined || serverKey === undefined) return null;
  return { hash: HASHES[mechanism], iterations: Number(iterations), salt, storedKey, serverKey };
}

function textOf({ iterations, salt, storedKey, serverKey }: ScramKeys): string {
  const [saltText, storedText, serverText] = [salt, storedKey, serverKey].map((each) =>
    Buffer.from(each).toString('base64'),
  );
  return `iterations=${iterations},salt=${saltText},stored_key=${storedText},server_key=${serverText}`;
}

/** The name under which the metadata store the keys. */
function settingOf(mechanism: ScramMechanism): string {
  return mechanism.toLowerCase();
}

/** By Kafka's numbers, which begin with 1. */
function mechanismOf(number: number): ScramMechanism | undefined {
  return SCRAM_MECHANISMS[number - 1];
}

type Described = ResponseOf<typeof describeUserScramCredentials>['results'][number];

export function answerDescribeUserScramCredentials({
  broker: { image },
  asked,
  answer,
}: Answered<typeof describeUserScramCredentials>): void {
  const named = groupBy(asked.users ?? [], ({ name }) => name);
  const known = [...image.settings.values()].filter(({ kind }) => kind === 'user').map(({ name }) => name);
  const describe = (user: string): Described => {
    if ((named.get(user)?.length ?? 0) > 1) {
      const errorMessage = `user ${user} is listed twice`;
      return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] };
    }
    const credentialInfos = SCRAM_MECHANISMS.flatMap((mechanism, place) => {
      const keys = findScramKeys(image, user, mechanism);
      return keys === null ? [] : [{ mechanism: place + 1, iterations: keys.iterations }];
    });
    if (credentialInfos.length > 0) return { user, errorCode: ErrorCode.NONE, credentialInfos };
    const errorMessage = `there is no user ${user} with a password that was set by a tool`;
    return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos };
  };
  const results = (named.size === 0 ? known : [...named.keys()]).map(describe);
  answer({ errorCode: ErrorCode.NONE, results });
}

interface Change {
  readonly user: string;
  readonly mechanism: ScramMechanism | undefined;
  /** Null: the password is deleted. */
  readonly given: Upsertion | null;
}

type Upsertion = RequestOf<typeof alterUserScramCredentials>['upsertions'][number];
type Altered = ResponseOf<typeof alterUserScramCredentials>['results'][number];
type Fault = readonly [error: ErrorNumber, message: string];

export function answerAlterUserScramCredentials({
  broker,
  asked,
  answer,
}: Answered<typeof alterUserScramCredentials>): void {
  const changes = [
    ...asked.deletions.map(({ name, mechanism }) => ({ user: name, mechanism: mechanismOf(mechanism), given: null })),
    ...asked.upsertions.map((given) => ({ user: given.name, mechanism: mechanismOf(given.mechanism), given })),
  ];
  const alter = ([change, ...others]: readonly [Change, ...Change[]], done: (altered: Altered) => void): void => {
    const { user } = change;
    const fault = faultOf(broker.image, change) ?? (others.length === 0 ? null : TWICE);
    if (fault !== null) done({ user, errorCode: fault[0], errorMessage: fault[1] });
    else storeSettings(broker, settingsOf(change), (outcome) => done({ user, ...outcome }));
  };
  askEach([...groupBy(changes, ({ user }) => user).values()], alter, (results) => {
    answer({ results });
  });
}

function settingsOf({ user, mechanism, given }: Change): AlterSettings {
  const known = must(mechanism, 'a known mechanism');
  const value = given === null ? null : textOf(keysOfSalted(given.saltedPassword, known, given));
  return { kind: 'user', name: user, changes: [{ setting: settingOf(known), value }] };
}

const TWICE: Fault = [ErrorCode.DUPLICATE_RESOURCE, 'one request can change only one password of a user'];

function faultOf(image: ViewImage, { user, mechanism, given }: Change): Fault | null {
  if (user === '') return [ErrorCode.UNACCEPTABLE_CREDENTIAL, 'the name of a user must not be empty'];
  if (mechanism === undefined) return [ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'unknown SCRAM mechanism'];
  if (given === null) {
    const isKnown = findScramKeys(image, user, mechanism) !== null;
    return isKnown ? null : [ErrorCode.RESOURCE_NOT_FOUND, `no tool has set a password of ${user} for ${mechanism}`];
  }
  if (given.iterations >= MIN_ITERATIONS && given.iterations <= MAX_ITERATIONS) return null;
  const range = `${MIN_ITERATIONS} to ${MAX_ITERATIONS}`;
  return [ErrorCode.UNACCEPTABLE_CREDENTIAL, `the number of iterations must be from ${range}, not ${given.iterations}`];
}
