/**
 * The settings of groups in Kafka 4.4. Every group has all of them, even one that nobody has joined. A row without a
 * default takes the brokers' setting `group.<name>`, and `group.<type>.min.<rest>` and `max` bound it where they exist.
 */
import { settingsKey } from '../../../metadata/model.ts';
import { canonicalText, elementsOf, MAX_INT, MAX_LONG } from '../../../metadata/settings/setting-values.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { EffectiveSettings } from './effective-settings.ts';

export interface GroupSettingRow {
  readonly type: 'int' | 'long' | 'boolean' | 'string' | 'list';
  /** The least and the highest number that Kafka takes, whatever the brokers' settings say. */
  readonly least?: number;
  readonly most?: number;
  readonly default?: string;
  /** The names of the broker settings, if they do not follow the pattern. */
  readonly synonym?: string;
  readonly max?: string;
  /** A time that may be shorter than in Kafka, unless the broker is strict. */
  readonly mayBeShort?: true;
  /** Kafka shows it only once it is set. */
  readonly isInternal?: true;
  /** For string settings: a predicate, and a description that follows "must be". */
  readonly valid?: readonly [test: (text: string) => boolean, wanted: string];
}

const TIME = { type: 'int', least: 1, mayBeShort: true } as const;
const COUNT = { type: 'int', least: 0 } as const;
const OFFLOAD = { type: 'boolean', isInternal: true } as const;
const DURATION = /^by_duration:\+?P(?!$)(?:(\d+)D)?(?:T(?!$)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:[.,]\d{0,9})?)S)?)?$/i;

const ROWS = {
  'consumer.session.timeout.ms': { type: 'int', least: 1 },
  'consumer.heartbeat.interval.ms': { type: 'int', least: 1 },
  'consumer.assignment.interval.ms': COUNT,
  'consumer.assignor.offload.enable': OFFLOAD,
  'share.session.timeout.ms': TIME,
  'share.heartbeat.interval.ms': TIME,
  'share.record.lock.duration.ms': { ...TIME, least: 1_000 },
  'share.delivery.count.limit': { type: 'int', least: 2 },
  'share.partition.max.record.locks': { type: 'int', least: 100 },
  'share.auto.offset.reset': {
    type: 'string',
    default: 'latest',
    valid: [
      (text) => text === 'earliest' || text === 'latest' || resetDurationMs(text) !== undefined,
      'earliest, latest or a duration such as by_duration:PT1H',
    ],
  },
  'share.isolation.level': {
    type: 'string',
    default: 'read_uncommitted',
    valid: [(text) => /^read_(un)?committed$/.test(text), 'read_committed or read_uncommitted'],
  },
  'share.renew.acknowledge.enable': { type: 'boolean', default: 'true' },
  'share.assignment.interval.ms': COUNT,
  'share.assignor.offload.enable': OFFLOAD,
  'streams.session.timeout.ms': TIME,
  'streams.heartbeat.interval.ms': TIME,
  'streams.num.standby.replicas': { ...COUNT, max: 'group.streams.max.standby.replicas' },
  'streams.initial.rebalance.delay.ms': COUNT,
  'streams.assignment.interval.ms': COUNT,
  'streams.assignor.offload.enable': OFFLOAD,
  'streams.task.offset.interval.ms': { type: 'int', least: 15_000, isInternal: true },
  'streams.num.warmup.replicas': { ...COUNT, most: 20, default: '2', isInternal: true },
  'streams.rack.aware.assignment.tags': {
    type: 'list',
    valid: [(text) => elementsOf(text).filter(Boolean).length === elementsOf(text, true).length, 'distinct names'],
  },
  'streams.acceptable.recovery.lag': { type: 'long', least: 0, isInternal: true },
  'streams.assignor.name': {
    type: 'string',
    synonym: 'group.streams.assignors',
    valid: [(text) => text === 'sticky', 'sticky'],
  },
  'errors.deadletterqueue.topic.name': {
    type: 'string',
    default: '',
    valid: [(text) => !text.startsWith('__'), 'a name that does not begin with __'],
  },
  'errors.deadletterqueue.copy.record.enable': { type: 'boolean', default: 'false' },
} as const satisfies Record<string, GroupSettingRow>;

export type GroupSettingName = keyof typeof ROWS;
type Values = { int: number; long: number; boolean: boolean; string: string; list: string[] };
type ValueOf<Name extends GroupSettingName> = Values[(typeof ROWS)[Name]['type']];

export const GROUP_SETTINGS: ReadonlyMap<string, GroupSettingRow> = new Map(Object.entries(ROWS));

interface Holder {
  readonly image: ViewImage;
  readonly settings: EffectiveSettings;
}

export function groupSetting<Name extends GroupSettingName>(
  broker: Holder,
  groupId: string,
  name: Name,
): ValueOf<Name> {
  const { type }: GroupSettingRow = ROWS[name];
  const text = ownText(broker, groupId, name) ?? usualText(broker, name);
  if (type === 'int' || type === 'long') return Number(text) as ValueOf<Name>;
  if (type === 'list') return elementsOf(text) as ValueOf<Name>;
  return (type === 'boolean' ? text.toLowerCase() === 'true' : text) as ValueOf<Name>;
}

/** The value set for this group. The metadata accepts any string, so an invalid value is ignored. */
export function ownText({ image }: Holder, groupId: string, name: string): string | undefined {
  const text = image.settings.get(settingsKey({ kind: 'group', name: groupId }))?.values[name];
  const row = GROUP_SETTINGS.get(name);
  return text === undefined || row === undefined ? undefined : canonicalGroupText(row, text);
}

/** Whether a user has set it, for this group or for the brokers. */
export function isGroupSettingGiven(broker: Holder, groupId: string, name: GroupSettingName): boolean {
  return ownText(broker, groupId, name) !== undefined || broker.settings.isGiven(synonymOf(name));
}

/** The value for a group that has not set this setting. */
export function usualText({ settings }: Holder, name: string): string {
  return GROUP_SETTINGS.get(name)?.default ?? settings.text(synonymOf(name));
}

export function synonymOf(name: string): string {
  return GROUP_SETTINGS.get(name)?.synonym ?? `group.${name}`;
}

/** Returns undefined if the value does not have the setting's type. */
export function canonicalGroupText({ type, valid, mayBeShort }: GroupSettingRow, text: string): string | undefined {
  if (type === 'boolean') return canonicalText({ type }, text);
  if (type === 'int' || type === 'long')
    return canonicalText({ type, from: mayBeShort ? 1n : 0n, to: type === 'int' ? MAX_INT : MAX_LONG }, text);
  if (valid?.[0](text.trim()) === false) return undefined;
  return type === 'list' ? elementsOf(text).join(',') : text.trim();
}

/** The lowest and the highest number that Kafka takes. */
export function boundsOf({ settings }: Holder, name: string): readonly [number, number] {
  const { least = 0, most = Infinity, max = `group.${name.replace('.', '.max.')}` } = GROUP_SETTINGS.get(name) ?? {};
  const min = `group.${name.replace('.', '.min.')}`;
  return [Math.max(least, settings.number(min)), settings.text(max) === '' ? most : settings.number(max)];
}

/** For a value of `share.auto.offset.reset`. Undefined: it is not `by_duration:` with a duration of ISO 8601. */
export function resetDurationMs(text: string): number | undefined {
  const match = text.startsWith('by_duration:') ? DURATION.exec(text) : null;
  if (match === null) return undefined;
  const [, days = '0', hours = '0', minutes = '0', seconds = '0'] = match;
  const wholeMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes);
  return Math.round((wholeMinutes * 60 + Number(seconds.replace(',', '.'))) * 1_000);
}
