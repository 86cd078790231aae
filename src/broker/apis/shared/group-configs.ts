/** The settings of consumer groups under Kafka's names. Every group has them, even one that nobody has joined. */
import { must } from '../../../assert.js';
import { settingsKey } from '../../../metadata/model.js';
import type { AlterSettings } from '../../../metadata/settings/resource-settings.js';
import type { Broker } from '../../broker.js';
import { brokerSetting, type Range } from '../../settings/catalog.js';
import { Source, type Synonym } from '../../settings/in-force.js';
import { TYPES, type DescribedSetting } from './topic-configs.js';

export const SESSION_TIMEOUT = 'consumer.session.timeout.ms';
export const HEARTBEAT_INTERVAL = 'consumer.heartbeat.interval.ms';
const GROUP_SETTINGS = [SESSION_TIMEOUT, HEARTBEAT_INTERVAL] as const;
type GroupSetting = (typeof GROUP_SETTINGS)[number];

function changedValue({ image }: Broker, name: string, setting: GroupSetting): string | undefined {
  return image.settings.get(settingsKey({ kind: 'group', name }))?.values[setting];
}

export function groupTime(broker: Broker, name: string, setting: GroupSetting): number {
  return Number(changedValue(broker, name, setting) ?? brokerSetting(broker.options, `group.${setting}`));
}

export function groupRanges({ options }: Broker): Record<GroupSetting, Range> {
  const rangeOf = (time: 'session.timeout.ms' | 'heartbeat.interval.ms'): Range => [
    brokerSetting(options, `group.consumer.min.${time}`),
    brokerSetting(options, `group.consumer.max.${time}`),
  ];
  return { [SESSION_TIMEOUT]: rangeOf('session.timeout.ms'), [HEARTBEAT_INTERVAL]: rangeOf('heartbeat.interval.ms') };
}

/** Null: the session is still longer than the interval after these changes. */
export function refuseGroupTimes(broker: Broker, { name, changes }: AlterSettings): string | null {
  const timeOf = (setting: GroupSetting): number => {
    const change = changes.findLast((each) => each.setting === setting);
    if (change === undefined) return groupTime(broker, name, setting);
    return Number(change.value ?? brokerSetting(broker.options, `group.${setting}`));
  };
  const isLonger = timeOf(SESSION_TIMEOUT) > timeOf(HEARTBEAT_INTERVAL);
  return isLonger ? null : `${SESSION_TIMEOUT} must be greater than ${HEARTBEAT_INTERVAL}`;
}

/** Null: no group can have this name. */
export function settingsOfGroup(broker: Broker, name: string): (DescribedSetting & { synonyms: Synonym[] })[] | null {
  if (name === '') return null;
  return GROUP_SETTINGS.map((setting) => {
    const value = changedValue(broker, name, setting);
    const own = value === undefined ? [] : [{ name: setting, value: String(Number(value)), source: Source.group }];
    const synonyms = [...own, ...broker.settings.find([`group.${setting}`])];
    return {
      ...{ name: setting, value: String(groupTime(broker, name, setting)), configType: TYPES.int },
      ...{ configSource: must(synonyms[0], 'a default').source, readOnly: false, isSensitive: false, synonyms },
    };
  });
}
