/** Checks and stores what a client changes in the settings of one broker, or of all. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ConfigChange } from '../../../../metadata/model.ts';
import { allowedValues, canonicalText, elementsOf } from '../../../../metadata/settings/setting-values.ts';
import { withHint } from '../../findings/error-hints.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import { problemOfAddressLimits } from '../../settings/address-limits.ts';
import { findBaseSetting, findSetting, ruleOf } from '../../settings/catalog.ts';
import { SET_FOR_CLUSTER, EffectiveSettings, storedSettings } from '../../settings/effective-settings.ts';
import { storeSettings } from './alter-settings.ts';
import type { RequestContext } from './handler.ts';
import { invalidRequest, SUCCESS, type Outcome } from './outcome.ts';
import { ruleIn } from './setting-checks.ts';
import { invalidValue } from './setting-messages.ts';

const OF_LISTENERS_FOR_ALL =
  /^listener\.name\.[^.]*\.(max\.connections|max\.connection\.creation\.rate|num\.network\.threads)$/;
const THREADS = /^(background\.threads|num\.(io\.threads|network\.threads|recovery\.threads\..*|replica\.fetchers))$/;

interface Wanted {
  /** The broker id, or '' for all brokers. */
  readonly name: string;
  readonly changes: readonly ConfigChange[];
  readonly validateOnly: boolean;
}

interface Change {
  readonly setting: string;
  readonly value: string | null;
}

export function isListOfBrokers(name: string): boolean {
  const setting = findSetting(name);
  return setting !== undefined && (setting.type ?? ruleOf(setting)?.type) === 'list';
}

export function changeBrokerSettings(context: RequestContext, wanted: Wanted, done: (outcome: Outcome) => void): void {
  const { broker } = context;
  const { name } = wanted;
  const stored = storedSettings(broker.image, name);
  const changes = wanted.changes.map((change) => ({ setting: change.key, value: valueAfter(change, stored) }));
  const problem = /^\d*$/.test(name)
    ? problemOf(context, name, changes)
    : 'The resource name of a broker must be its id.';
  const refusal =
    problem === null
      ? (refuseRepeatedPolicy(context, wanted.changes, stored) ?? refuseMinIsr(context, name, changes))
      : invalidRequest(problem);
  if (refusal !== null || wanted.validateOnly) done(refusal ?? SUCCESS);
  else storeSettings(broker, { kind: 'broker', name, changes }, done);
}

function valueAfter({ key, op, value = '' }: ConfigChange, stored: Readonly<Record<string, string>>): string | null {
  if (op === 'set' || op === 'delete') return op === 'set' ? value : null;
  const before = elementsOf(stored[key] ?? findSetting(key)?.default ?? '');
  const given = elementsOf(value);
  return (
    op === 'append' ? [...new Set([...before, ...given])] : before.filter((each) => !given.includes(each))
  ).join();
}

/**
 * Validates a change. A removal is always allowed, since Kafka's tools remove settings after a reassignment even if
 * none were set.
 */
function problemOf(context: RequestContext, name: string, changes: readonly Change[]): string | null {
  const { image, options } = context.broker;
  const id = name || String(options.id);
  const changed = (owner: string): Record<string, string> => {
    const all = new Map(Object.entries(storedSettings(image, owner)));
    for (const { setting, value } of owner === name ? changes : []) {
      if (value === null) all.delete(setting);
      else all.set(setting, value);
    }
    return Object.fromEntries(all);
  };
  const before = EffectiveSettings.of(options, image, id);
  const after = new EffectiveSettings(options, id, changed(id), changed(''));
  for (const { setting, value } of changes) {
    if (value === null) continue;
    const problem = problemOfValue(context, setting, value);
    if (problem !== null) return problem;
    const reason =
      name === '' && isForOneBroker(setting) ? 'can be set only for one broker' : reasonOfKafka(setting, before, after);
    const describe = (): string => `set ${setting}; Apache Kafka responds with INVALID_REQUEST: it ${reason ?? ''}`;
    if (reason !== null && refusesLikeKafka(context, `setting-${setting}`, describe)) return `${setting} ${reason}`;
  }
  const overrides = 'max.connections.per.ip.overrides';
  const problem = problemOfAddressLimits(after.number('max.connections.per.ip'), after.text(overrides));
  return problem && `${overrides} ${problem}`;
}

/** As in Kafka, an unknown name may have any value. */
function problemOfValue(context: RequestContext, name: string, value: string): string | null {
  const setting = findBaseSetting(name);
  if (setting === undefined) return null;
  const { release } = context.broker.settings;
  if (setting.changes === undefined) {
    const names = release.isBefore('4.0') ? `Set(${name})` : `[${name}]`;
    const advice = `${name} cannot be changed while the cluster runs; give it at the start`;
    return withHint(context, `Cannot update these configs dynamically: ${names}`, advice);
  }
  const rule = ruleOf(setting);
  if (rule === undefined) return null;
  const ofKafka = ruleIn(release, setting.topic, rule);
  if (canonicalText(ofKafka, value) === undefined) {
    const message = invalidValue(name, ofKafka, value, release);
    if (canonicalText(rule, value) === undefined)
      return withHint(context, message, `${name} must be ${allowedValues(rule)}`);
    const describe = (): string => `set ${name}; Apache Kafka responds with INVALID_REQUEST: ${message}`;
    if (refusesLikeKafka(context, `setting-${name}`, describe)) return message;
  }
  return name === 'log.retention.ms' && Number(value) === 0 ? `${name} must be -1 or at least 1` : null;
}

function isForOneBroker(name: string): boolean {
  return name.startsWith('listener.name.') ? !OF_LISTENERS_FOR_ALL.test(name) : findSetting(name)?.changes === 'one';
}

/** Returns why Kafka refuses a change that would work here. */
function reasonOfKafka(name: string, before: EffectiveSettings, after: EffectiveSettings): string | null {
  const old = before.number(name);
  const value = after.number(name);
  const isLeap = THREADS.test(name) && (value < Math.floor(old / 2) || value > old * 2);
  return isLeap ? `can at most be halved or doubled, and is ${old}` : null;
}

/**
 * Refuses an append that would repeat a cleanup policy. Kafka trims appended elements only after it has looked for them
 * in the list.
 */
function refuseRepeatedPolicy(
  context: RequestContext,
  changes: readonly ConfigChange[],
  stored: Readonly<Record<string, string>>,
): Outcome | null {
  const key = 'log.cleanup.policy';
  const appended = changes.find((change) => change.key === key && change.op === 'append')?.value;
  if (appended === undefined) return null;
  const before = (stored[key] ?? findSetting(key)?.default ?? '').split(',');
  const after = [...new Set([...before, ...appended.split(',')])].join();
  if (elementsOf(after).length === elementsOf(after, true).length) return null;
  const reason = `${key} would contain a duplicate element`;
  const describe = (): string => `appended to a list; Apache Kafka responds with INVALID_REQUEST: ${reason}`;
  return refusesLikeKafka(context, `setting-${key}`, describe) ? invalidRequest(reason) : null;
}

/** Newer releases require one cluster-wide `min.insync.replicas`, because eligible leader replicas depend on it. */
function refuseMinIsr(context: RequestContext, name: string, changes: readonly Change[]): Outcome | null {
  if (!context.broker.settings.release.has('eligibleLeaders')) return null;
  if (!changes.some(({ setting, value }) => setting === SET_FOR_CLUSTER && (name !== '' || value === null)))
    return null;
  const change =
    name === ''
      ? `Cluster-level ${SET_FOR_CLUSTER} cannot be removed`
      : `Broker-level ${SET_FOR_CLUSTER} cannot be altered`;
  const advice = `${SET_FOR_CLUSTER} can be set only for all brokers, and cannot be removed`;
  const errorMessage = withHint(context, `${change} while ELR is enabled.`, advice);
  const describe = (): string =>
    `changed the settings of brokers; Apache Kafka responds with INVALID_CONFIG: ${errorMessage}`;
  const isRefused = refusesLikeKafka(context, `setting-${SET_FOR_CLUSTER}`, describe);
  return isRefused ? { errorCode: ErrorCode.INVALID_CONFIG, errorMessage } : null;
}
