/** Describes the settings of groups, and checks changes of them as Kafka does. */
import type { AlterSettings } from '../../../../metadata/settings/resource-settings.ts';
import type { Broker } from '../../broker.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import {
  boundsOf,
  canonicalGroupText,
  GROUP_SETTINGS,
  ownText,
  synonymOf,
  usualText,
} from '../../settings/group-settings.ts';
import { Source, type Synonym } from '../../settings/effective-settings.ts';
import type { RequestContext } from './handler.ts';
import { TYPES, type DescribedSetting } from './topic-configs.ts';

/** Null: the changes are valid. */
export function refuseGroupChanges(context: RequestContext, data: AlterSettings): string | null {
  for (const { setting, value } of data.changes) {
    const problem = value === null ? null : refuseValue(context, setting, value);
    if (problem !== null) return problem;
  }
  return refuseTimes(context.broker, data);
}

function refuseValue(context: RequestContext, setting: string, given: string): string | null {
  const row = GROUP_SETTINGS.get(setting);
  if (row === undefined) return `Unknown group config ${setting}.`;
  const text = canonicalGroupText(row, given);
  if (row.least === undefined)
    return text === undefined ? `${setting} must be ${row.valid?.[1] ?? 'true or false'}, but got ${given}.` : null;
  const [from, to] = boundsOf(context.broker, setting);
  const range = to === Infinity ? `of at least ${from}` : `from ${from} to ${to}`;
  const problem = `${setting} must be an integer ${range}, but got ${given}.`;
  if (text === undefined || Number(text) > to) return problem;
  if (Number(text) >= from) return null;
  const describe = (): string => `changed a setting of a group; Apache Kafka responds with INVALID_CONFIG: ${problem}`;
  return !row.mayBeShort || refusesLikeKafka(context, `setting-${setting}`, describe) ? problem : null;
}

/** Returns null if every session timeout is still greater than its heartbeat interval after these changes. */
function refuseTimes(broker: Broker, { name, changes }: AlterSettings): string | null {
  const ownOf = (setting: string): string | undefined => {
    const change = changes.findLast((each) => each.setting === setting);
    return change === undefined ? ownText(broker, name, setting) : (change.value ?? undefined);
  };
  const timeOf = (setting: string): number => Number(ownOf(setting) ?? usualText(broker, setting));
  for (const type of ['consumer', 'share', 'streams']) {
    const session = `${type}.session.timeout.ms`;
    const interval = `${type}.heartbeat.interval.ms`;
    if ((ownOf(session) ?? ownOf(interval)) !== undefined && timeOf(session) <= timeOf(interval))
      return `${session} must be greater than ${interval}`;
  }
  return null;
}

/** Null: no group can have this name. */
export function settingsOfGroup(broker: Broker, name: string): (DescribedSetting & { synonyms: Synonym[] })[] | null {
  if (name === '') return null;
  return [...GROUP_SETTINGS].flatMap(([setting, { type, isInternal, default: usual }]) => {
    const value = ownText(broker, name, setting);
    if (isInternal && value === undefined && !broker.settings.isSet(synonymOf(setting))) return [];
    const own = value === undefined ? [] : [{ name: setting, value, source: Source.group }];
    const defaults =
      usual === undefined
        ? broker.settings.find([synonymOf(setting)])
        : [{ name: isInternal ? synonymOf(setting) : setting, value: usual, source: Source.default }];
    const synonyms = [...own, ...defaults];
    return {
      name: setting,
      value: value ?? usualText(broker, setting),
      configType: TYPES[type],
      configSource: synonyms[0]?.source ?? Source.default,
      readOnly: false,
      isSensitive: false,
      synonyms,
    };
  });
}
