/** The resources that have settings: topics, brokers and groups. */
import type { ResponseOf } from '../../../kafka/protocol/api.js';
import { ErrorCode, type ErrorNumber } from '../../../kafka/protocol/error-codes.js';
import type { alterConfigs } from '../../../kafka/protocol/schemas/administration.js';
import type { ConfigChange } from '../../../metadata/model.js';
import type { Access } from '../../security/access.js';
import { changeSettings } from './alter-settings.js';
import type { Exchange } from './handler.js';
import { mapConcurrently } from './map-concurrently.js';
import { errorNumberOf, type Outcome } from './outcome.js';

type Altered = ResponseOf<typeof alterConfigs>['responses'][number];

export const TOPIC_RESOURCE = 2;
export const BROKER_RESOURCE = 4;
export const GROUP_RESOURCE = 32;
/** The resources, other than topics, whose settings can be changed. */
export const RESOURCE_KINDS: Readonly<Partial<Record<number, 'broker' | 'group'>>> = {
  [BROKER_RESOURCE]: 'broker',
  [GROUP_RESOURCE]: 'group',
};
export const NO_SETTINGS = 'only topics, brokers and groups have settings';
interface Alteration {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly (Omit<ConfigChange, 'op'> & { readonly op: ConfigChange['op'] | undefined })[];
}

export function alterResources(
  { broker, respond }: Pick<Exchange<typeof alterConfigs>, 'broker' | 'respond'>,
  validateOnly: boolean,
  wanted: readonly Alteration[],
): void {
  const alterOne = (alteration: Alteration, done: (altered: Altered) => void): void => {
    const { resourceType, resourceName, changes } = alteration;
    const finish = (outcome: Outcome): void => done({ resourceType, resourceName, ...outcome });
    const refusal = refusalOf(alteration);
    if (refusal !== null) {
      finish(refusal);
      return;
    }
    const kind = RESOURCE_KINDS[resourceType];
    if (kind !== undefined) {
      const settings = changes.map(({ key, op, value }) => {
        return { setting: key, value: op === 'delete' ? null : (value ?? null) };
      });
      changeSettings(broker, { kind, name: resourceName, changes: settings }, { validateOnly }, finish);
      return;
    }
    const parameters = [resourceName, changes as readonly ConfigChange[], { validateOnly }] as const;
    broker.shell.callStore('alterTopicConfigs', [...parameters], (reply) => {
      if (!('error' in reply)) finish({ errorCode: ErrorCode.NONE });
      else {
        const { error } = reply;
        const errorCode = error.code === 'InvalidArgument' ? ErrorCode.INVALID_CONFIG : errorNumberOf(error);
        finish({ errorCode, errorMessage: error.message });
      }
    });
  };
  mapConcurrently<Alteration, Altered>(wanted, alterOne, (responses) => respond({ responses }));
}

/** Null: the store must decide. */
function refusalOf({ resourceType, resourceName, changes }: Alteration): Outcome | null {
  const kind = RESOURCE_KINDS[resourceType];
  const refuse = (errorMessage: string, errorCode: ErrorNumber = ErrorCode.INVALID_REQUEST): Outcome => {
    return { errorCode, errorMessage };
  };
  if (resourceType !== TOPIC_RESOURCE && kind === undefined) return refuse(NO_SETTINGS);
  if (kind === 'group' && resourceName === '') return refuse('settings are possible for single groups only');
  const isList = changes.some(({ op }) => op === 'append' || op === 'subtract');
  if (kind !== undefined && isList) {
    const errorCode = kind === 'group' ? ErrorCode.INVALID_CONFIG : ErrorCode.INVALID_REQUEST;
    return refuse(`no setting of a ${kind} that can be changed is a list`, errorCode);
  }
  if (changes.some(({ op }) => op === undefined)) return refuse('unknown operation on a setting');
  const isNull = changes.some(({ op, value }) => op !== 'delete' && value === undefined);
  return isNull ? refuse('the value of a setting must not be null') : null;
}

export function authorizeResource(
  access: Access,
  operation: number,
  { resourceType, resourceName }: Omit<Alteration, 'changes'>,
): ErrorNumber {
  if (resourceType === TOPIC_RESOURCE) return access.topic(operation, resourceName);
  return resourceType === GROUP_RESOURCE ? access.group(operation, resourceName) : access.cluster(operation);
}
