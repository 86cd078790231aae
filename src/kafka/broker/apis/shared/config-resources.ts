/** The resources that have settings: topics, brokers and groups. */
import type { ResponseOf } from '../../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { alterConfigs } from '../../../protocol/schemas/administration.ts';
import type { ConfigChange } from '../../../../metadata/model.ts';
import { isList } from '../../../../metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../../metadata/settings/topic-settings.ts';
import { withHint } from '../../findings/error-hints.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { Access } from '../../security/access.ts';
import { changeGroupSettings } from './alter-settings.ts';
import { changeBrokerSettings, isListOfBrokers } from './broker-changes.ts';
import type { Exchange, RequestContext } from './handler.ts';
import { mapConcurrently } from './map-concurrently.ts';
import { invalidRequest, outcomeOf, type Outcome } from './outcome.ts';
import { splitRepeated } from './repeated-entries.ts';
import { refuseChanges, refuseConflict } from './setting-checks.ts';
import { TOPIC_NAME } from './topics.ts';
import { invalidName } from './kafka-messages.ts';

type Altered = ResponseOf<typeof alterConfigs>['responses'][number];

export const TOPIC_RESOURCE = 2;
export const BROKER_RESOURCE = 4;
export const GROUP_RESOURCE = 32;
/** The resources, other than topics, whose settings can be changed. */
export const RESOURCE_KINDS: Readonly<Partial<Record<number, 'broker' | 'group'>>> = {
  [BROKER_RESOURCE]: 'broker',
  [GROUP_RESOURCE]: 'group',
};
/** Kafka also has the loggers of brokers, and subscriptions to the metrics of clients. */
const TYPES_OF_KAFKA = new Set([TOPIC_RESOURCE, BROKER_RESOURCE, GROUP_RESOURCE, 8, 16]);
export const NO_SETTINGS = 'Only topics, brokers and groups have configs.';

const ABOUT_A_VALUE = /^(Invalid value|Cannot update these)/;

interface Alteration {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly ConfigChange[];
}

export function alterResources(
  exchange: RequestContext & Pick<Exchange<typeof alterConfigs>, 'respond'>,
  validateOnly: boolean,
  wanted: readonly Alteration[],
): void {
  const { respond } = exchange;
  const keyOf = ({ resourceType, resourceName }: Alteration): string => `${resourceType} ${resourceName}`;
  const repeated = new Set(splitRepeated(exchange, wanted, keyOf).repeated.flat());
  const alterOne = (alteration: Alteration, done: (altered: Altered) => void): void => {
    const { resourceType, resourceName, changes } = alteration;
    const finish = (outcome: Outcome): void =>
      done({ resourceType, resourceName, ...inRelease(exchange, alteration, outcome) });
    const kind = RESOURCE_KINDS[resourceType];
    const refusal = repeated.has(alteration)
      ? invalidRequest('Each resource must appear at most once.')
      : refusalOf(exchange, alteration);
    if (refusal !== null) finish(refusal);
    else if (kind === undefined) alterTopic(exchange, alteration, validateOnly, finish);
    else if (kind === 'broker') changeBrokerSettings(exchange, { name: resourceName, changes, validateOnly }, finish);
    else {
      const settings = changes.map(({ key, op, value }) => ({
        setting: key,
        value: op === 'delete' ? null : (value ?? null),
      }));
      changeGroupSettings(exchange, { kind, name: resourceName, changes: settings }, validateOnly, finish);
    }
  };
  mapConcurrently<Alteration, Altered>(wanted, alterOne, (responses) => respond({ responses }));
}

/**
 * Adapts an error to the emulated release. ZooKeeper-based releases use another code for an invalid value, and name the
 * resource.
 */
function inRelease({ broker }: RequestContext, { resourceType, resourceName }: Alteration, outcome: Outcome): Outcome {
  const { errorMessage } = outcome;
  if (broker.settings.release.has('kraft') || !ABOUT_A_VALUE.test(errorMessage ?? '')) return outcome;
  const resource = `ConfigResource(type=${resourceType === TOPIC_RESOURCE ? 'TOPIC' : 'BROKER'}, name='${resourceName}')`;
  return invalidRequest(`Invalid config value for resource ${resource}: ${errorMessage ?? ''}`);
}

/** The checks are in Kafka's order. */
function refusalOf(context: RequestContext, alteration: Alteration): Outcome | null {
  const { resourceType, resourceName, changes } = alteration;
  const kind = RESOURCE_KINDS[resourceType];
  const isTwice = new Set(changes.map(({ key }) => key)).size < changes.length;
  if (isTwice && (kind === undefined || splitRepeated(context, changes, ({ key }) => key).repeated.length > 0))
    return invalidRequest('Error due to duplicate config keys');
  const missing = changes.filter(({ op, value }) => op !== 'delete' && value === undefined).map(({ key }) => key);
  if (missing.length > 0) return invalidRequest(`Null value not supported for : ${missing.join(', ')}`);
  if (resourceType !== TOPIC_RESOURCE && kind === undefined)
    return invalidRequest(withHint(context, `Unknown resource type ${resourceType}`, NO_SETTINGS));
  const other = refuseOtherBroker(context, alteration);
  if (other !== null) return other;
  const takesElements = (key: string): boolean =>
    kind === 'broker' ? isListOfBrokers(key) : kind === undefined && isListSetting(key);
  const notList = changes.find(({ key, op }) => (op === 'append' || op === 'subtract') && !takesElements(key));
  if (notList !== undefined) return refuseElements(context, notList, kind === 'broker');
  if (kind !== 'broker' && resourceName === '')
    return invalidRequest(`Default ${kind ?? 'topic'} resources are not allowed.`);
  return null;
}

function refuseElements(context: RequestContext, { key, op }: ConfigChange, isOfBroker: boolean): Outcome {
  const message = isOfBroker
    ? `Config value ${op} is not allowed for config key: ${key}`
    : `Can't ${op.toUpperCase()} to key ${key} because its type is not LIST.`;
  const errorMessage = withHint(context, message, `${key} is not a list, so it can only be set or deleted.`);
  return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage };
}

function isListSetting(name: string): boolean {
  const rule = TOPIC_SETTINGS.get(name)?.rule;
  return rule !== undefined && isList(rule);
}

/** Checks a request for another broker's settings. In Kafka, each broker describes and changes only its own. */
export function refuseOtherBroker(
  context: RequestContext,
  { resourceType, resourceName }: Omit<Alteration, 'changes'>,
): Outcome | null {
  const { id, idShift = 0 } = context.broker.options;
  if (resourceType !== BROKER_RESOURCE || resourceName === '' || resourceName === String(id)) return null;
  const describe = (): string =>
    `asked broker ${id} about the settings of another broker; Apache Kafka responds with INVALID_REQUEST`;
  return refusesLikeKafka(context, 'settings-of-other-broker', describe)
    ? invalidRequest(`This is broker ${id - idShift}. Send the request to the broker that it names.`)
    : null;
}

function alterTopic(
  context: RequestContext,
  { resourceName, changes: all }: Alteration,
  validateOnly: boolean,
  done: (outcome: Outcome) => void,
): void {
  const { broker } = context;
  if (!TOPIC_NAME.test(resourceName)) {
    done({
      errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION,
      errorMessage: invalidName(resourceName, broker.settings.release),
    });
    return;
  }
  if (broker.offsetsTopic.isNamed(resourceName)) {
    done({
      errorCode: ErrorCode.INVALID_CONFIG,
      errorMessage: `The configs of "${resourceName}" cannot be changed in this cluster.`,
    });
    return;
  }
  // As in Kafka, deleting an unknown setting changes nothing.
  const changes = all
    .filter(({ key, op }) => op !== 'delete' || TOPIC_SETTINGS.has(key))
    .map((change) => (broker.options.strict && isListSetting(change.key) ? { ...change, asWritten: true } : change));
  const refusal = refuseChanges(context, broker.image.findTopic(resourceName)?.info.config, changes);
  if (refusal !== null) {
    done(refusal);
    return;
  }
  broker.shell.callStore('alterTopicConfigs', [resourceName, changes, { validateOnly }], (reply) => {
    const isInvalid = 'error' in reply && reply.error.code === 'InvalidArgument';
    const outcome = outcomeOf(reply);
    if (isInvalid) done(refuseConflict(context, reply.error.message));
    else if (outcome.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) done(outcome);
    else done({ ...outcome, errorMessage: `The topic '${resourceName}' does not exist.` });
  });
}

/** Whether the whole config request fails. Kafka fails it if it does not know one of the resource types. */
export function refusesTypes(context: RequestContext, types: readonly number[]): boolean {
  const describe = (): string => 'named an unknown type of resource; Apache Kafka fails the whole request';
  return (
    !types.every((type) => TYPES_OF_KAFKA.has(type)) && refusesLikeKafka(context, 'unknown-resource-type', describe)
  );
}

export function authorizeResource(
  access: Access,
  operation: number,
  { resourceType, resourceName }: Omit<Alteration, 'changes'>,
): ErrorNumber {
  if (resourceType === TOPIC_RESOURCE) return access.topic(operation, resourceName);
  return resourceType === GROUP_RESOURCE ? access.group(operation, resourceName) : access.cluster(operation);
}
