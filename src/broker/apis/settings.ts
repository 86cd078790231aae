/** Reads and changes the settings of topics, brokers and groups by Kafka's names. */
import type { ResponseOf, RequestOf } from '../../kafka/protocol/api.js';
import type {
  alterConfigs,
  describeConfigs,
  incrementalAlterConfigs,
  listConfigResources,
} from '../../kafka/protocol/schemas/administration.js';
import { ErrorCode, type ErrorNumber } from '../../kafka/protocol/error-codes.js';
import { changedSettingsOf } from '../../metadata/kafka-settings.js';
import type { ConfigChange } from '../../metadata/model.js';
import { settingsKey } from '../../metadata/model.js';
import type { Broker } from '../broker.js';
import { askEach } from './ask-each.js';
import { settingsOfBroker } from './broker-settings.js';
import { changeSettings, type Outcome } from './change-settings.js';
import { settingsOf, synonymsOf } from './described-settings.js';
import type { Exchange } from './exchange.js';
import { settingsOfGroup } from './group-settings.js';
import { errorOfName } from './metadata.js';
import { DOCUMENTATION } from './setting-documentation.js';
import { errorNumberOf } from './topic-administration.js';
import { onceEach } from './repeated-entries.js';

type Answered<Of> = Exchange<RequestOf<Of>, ResponseOf<Of>>;
type Described = ResponseOf<typeof describeConfigs>['results'][number];
type Altered = ResponseOf<typeof alterConfigs>['responses'][number];

const TOPIC = 2;
const BROKER = 4;
const GROUP = 32;
/** The resources, other than topics, whose settings can be changed. */
const KINDS: Readonly<Partial<Record<number, 'broker' | 'group'>>> = { [BROKER]: 'broker', [GROUP]: 'group' };
const NO_SETTINGS = 'only topics, brokers and groups have settings';
const OPERATIONS = ['set', 'delete', 'append', 'subtract'] as const;

export function answerDescribeConfigs({ broker, asked, answer }: Answered<typeof describeConfigs>): void {
  const resources = onceEach(asked.resources, (resource) => JSON.stringify(resource));
  answer({ results: resources.map((resource) => describe(broker, resource, asked)) });
}

type AskedResource = RequestOf<typeof describeConfigs>['resources'][number];

type Details = Pick<RequestOf<typeof describeConfigs>, 'includeSynonyms' | 'includeDocumentation'>;

function describe(broker: Broker, asked: AskedResource, { includeSynonyms, includeDocumentation }: Details): Described {
  const { resourceType, resourceName, configurationKeys } = asked;
  const resource = { resourceType, resourceName, configs: [] };
  const kind = KINDS[resourceType];
  if (kind !== undefined) {
    const settings = kind === 'broker' ? settingsOfBroker(broker, resourceName) : settingsOfGroup(broker, resourceName);
    if (settings === null) return { ...resource, errorCode: ErrorCode.INVALID_REQUEST };
    const configs = settings
      .filter(({ name }) => configurationKeys?.includes(name) ?? true)
      .map((each) => (includeSynonyms ? each : { ...each, synonyms: [] }));
    return { ...resource, errorCode: ErrorCode.NONE, configs };
  }
  if (resourceType !== TOPIC) return { ...resource, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: NO_SETTINGS };
  const info = broker.image.findTopic(resourceName)?.info;
  if (info === undefined) return { ...resource, errorCode: errorOfName(resourceName) };
  return {
    resourceType,
    resourceName,
    errorCode: ErrorCode.NONE,
    // The list is made while the response is written, since those of all topics together would not fit into the heap.
    get configs() {
      return settingsOf(info.config)
        .filter(({ name }) => configurationKeys?.includes(name) ?? true)
        .map((each) => ({
          ...each,
          synonyms: includeSynonyms ? synonymsOf(each) : [],
          ...(includeDocumentation ? { documentation: DOCUMENTATION[each.name] ?? null } : {}),
        }));
    },
  };
}

export function answerIncrementalAlterConfigs(exchange: Answered<typeof incrementalAlterConfigs>): void {
  const { asked } = exchange;
  const wanted = asked.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    changes: configs.map(({ name, configOperation, value }) => ({
      key: name,
      op: OPERATIONS[configOperation],
      ...(value === null ? {} : { value }),
    })),
  }));
  alter(exchange, asked.validateOnly, wanted);
}

/** Settings that are not listed return to their defaults. */
export function answerAlterConfigs(exchange: Answered<typeof alterConfigs>): void {
  const { broker, asked } = exchange;
  const wanted = asked.resources.map(({ resourceType, resourceName, configs }) => {
    const known = Object.keys(changedSettings(broker, resourceType, resourceName));
    const dropped = known.filter((key) => !configs.some(({ name }) => name === key));
    return {
      resourceType,
      resourceName,
      changes: [
        ...dropped.map((key) => ({ key, op: 'delete' as const })),
        ...configs.map(({ name: key, value }) => ({ key, op: 'set' as const, ...(value === null ? {} : { value }) })),
      ],
    };
  });
  alter(exchange, asked.validateOnly, wanted);
}

function changedSettings({ image }: Broker, resourceType: number, name: string): Readonly<Record<string, string>> {
  const kind = KINDS[resourceType];
  if (kind !== undefined) return image.settings.get(settingsKey({ kind, name }))?.values ?? {};
  const info = image.findTopic(name)?.info;
  return info === undefined ? {} : changedSettingsOf(info.config);
}

interface Alteration {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly (Omit<ConfigChange, 'op'> & { readonly op: ConfigChange['op'] | undefined })[];
}

function alter(
  { broker, answer }: Pick<Answered<typeof alterConfigs>, 'broker' | 'answer'>,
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
    const kind = KINDS[resourceType];
    if (kind !== undefined) {
      const settings = changes.map(({ key, op, value }) => {
        return { setting: key, value: op === 'delete' ? null : (value ?? null) };
      });
      changeSettings(broker, { kind, name: resourceName, changes: settings }, { validateOnly }, finish);
      return;
    }
    const parameters = [resourceName, changes as readonly ConfigChange[], { validateOnly }] as const;
    broker.shell.callStore('alterTopicConfigs', [...parameters], (answered) => {
      if (!('error' in answered)) finish({ errorCode: ErrorCode.NONE });
      else {
        const { error } = answered;
        const errorCode = error.code === 'InvalidArgument' ? ErrorCode.INVALID_CONFIG : errorNumberOf(error);
        finish({ errorCode, errorMessage: error.message });
      }
    });
  };
  askEach<Alteration, Altered>(wanted, alterOne, (responses) => answer({ responses }));
}

/** Null: the store must decide. */
function refusalOf({ resourceType, resourceName, changes }: Alteration): Outcome | null {
  const kind = KINDS[resourceType];
  const refuse = (errorMessage: string, errorCode: ErrorNumber = ErrorCode.INVALID_REQUEST): Outcome => {
    return { errorCode, errorMessage };
  };
  if (resourceType !== TOPIC && kind === undefined) return refuse(NO_SETTINGS);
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

/** Lists all topics and brokers, since any of them may have settings, and the groups that have some. */
export function answerListConfigResources(exchange: Answered<typeof listConfigResources>): void {
  const { broker, header, asked, answer } = exchange;
  if (header.version === 0) {
    // It asks for settings of client metrics, and there are none.
    answer({ errorCode: ErrorCode.NONE, configResources: [] });
    return;
  }
  const known = [
    ...broker.image.listTopics().map(({ name: resourceName }) => ({ resourceType: TOPIC, resourceName })),
    ...broker.image.listBrokers().map(({ id }) => ({ resourceType: BROKER, resourceName: String(id) })),
    ...[...broker.image.settings.values()]
      .filter(({ kind }) => kind === 'group')
      .map(({ name: resourceName }) => ({ resourceType: GROUP, resourceName })),
  ];
  const types = new Set(asked.resourceTypes);
  const isWanted = ({ resourceType }: { readonly resourceType: number }): boolean =>
    types.size === 0 || types.has(resourceType);
  answer({ errorCode: ErrorCode.NONE, configResources: known.filter(isWanted) });
}
