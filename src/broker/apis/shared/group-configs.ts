/** The settings of consumer groups under Kafka's names. Every group has them, even one that nobody has joined. */
import { settingsKey } from '../../../metadata/model.js';
import type { Broker } from '../../broker.js';
import { brokerSetting } from '../../broker-settings.js';
import { HEARTBEAT_INTERVAL, SESSION_TIMEOUT } from '../../changing-settings.js';
import type { DescribedSetting, Synonym } from './topic-configs.js';

/** Kafka's numbers for where a value comes from, and for its type. */
const DEFAULT = 5;
const SET_FOR_GROUP = 8;
const INT = 3;

const GROUP_SETTINGS = [SESSION_TIMEOUT, HEARTBEAT_INTERVAL] as const;

export function groupTime({ image, options }: Broker, name: string, setting: (typeof GROUP_SETTINGS)[number]): number {
  const value = image.settings.get(settingsKey({ kind: 'group', name }))?.values[setting];
  return value === undefined ? brokerSetting(options, `group.${setting}`) : Number(value);
}

/** Null: no group can have this name. */
export function settingsOfGroup(
  { image: { settings }, options }: Broker,
  name: string,
): (DescribedSetting & { synonyms: Synonym[] })[] | null {
  if (name === '') return null;
  const changed = settings.get(settingsKey({ kind: 'group', name }))?.values ?? {};
  return GROUP_SETTINGS.map((setting) => {
    const usual = brokerSetting(options, `group.${setting}`);
    const usually = { name: `group.${setting}`, value: String(usual), source: DEFAULT };
    const value = changed[setting];
    const synonyms = value === undefined ? [usually] : [{ name: setting, value, source: SET_FOR_GROUP }, usually];
    const { value: current, source: configSource } = synonyms[0] ?? usually;
    return {
      ...{ name: setting, value: current, configSource, configType: INT },
      ...{ readOnly: false, isSensitive: false, synonyms },
    };
  });
}
