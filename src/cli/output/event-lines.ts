/** The events of a cluster as text, one line each, as `conclave watch` prints them for people. */

import type { ClusterEvent, ClusterStatus, EtcdStatus, HealthProblem, TopicInfo } from '../../index.ts';
import { changedSettingsOf } from '../../metadata/settings/kafka-settings.ts';
import { faultsEventText } from '../../cluster/faults/link-fault-text.ts';
import { describeTransfer } from '../../cluster/leadership/transfer-reason.ts';
import { isEtcd } from '../../etcd/is-etcd.ts';
import { printable } from '../../base/text/printable.ts';
import { processText } from './engine-text.ts';

/** A change of the metadata as received in JSON. Newer services may send unknown kinds. */
export interface ChangedRecord {
  kind: string;
  key: string;
  before?: Fields;
  after?: Fields;
}

type Fields = Readonly<Record<string, unknown>>;

export function clusterLine(event: ClusterEvent): string {
  return eventLine(event.at, event.kind, clusterText(event));
}

export function statusLine(atMs: number, status: ClusterStatus | EtcdStatus): string {
  return eventLine(atMs, 'status', describeStatus(status));
}

export function metadataLines(atMs: number, index: number, records: readonly ChangedRecord[]): string[] {
  return metadataTexts(index, records).map((text) => eventLine(atMs, 'metadata', text));
}

/** Partitions of one topic that change together share a line. Heartbeats are left out. */
export function metadataTexts(index: number, records: readonly ChangedRecord[]): string[] {
  const groups = new Map<string, ChangedRecord[]>();
  for (const record of records.filter(isShown)) {
    const group = record.kind === 'partition' ? `partitions of ${topicOf(record)} ${actionOf(record)}` : nameOf(record);
    groups.getOrInsert(group, []).push(record);
  }
  return [...groups].map(([group, [first, ...more]]) => {
    const text = first === undefined || more.length > 0 ? `${more.length + 1} ${group}` : recordText(first);
    return `#${index} ${text}`;
  });
}

function isShown({ before, after }: ChangedRecord): boolean {
  return before === undefined || after === undefined || differencesText(before, after) !== '';
}

export function eventLine(atMs: number, kind: string, text: string): string {
  const at = new Date(atMs);
  const time = `${at.toTimeString().slice(0, 8)}.${String(at.getMilliseconds()).padStart(3, '0')}`;
  return printable(`${time}  ${kind.padEnd(10)}  ${text}`);
}

export function clusterText(event: ClusterEvent): string {
  const { at: _at, kind, node, ends, change, ...details } = event;
  switch (kind) {
    case 'leader':
      return details['leader'] === null
        ? 'no leader'
        : `node ${shown(details['leader'])} leads term ${shown(details['term'])}${describeTransfer(details)}`;
    case 'controller':
      return controllerText(details);
    case 'health':
      return healthText(details['healthy'] === true, (details['reasons'] ?? []) as readonly HealthProblem[]);
    case 'finding':
      return shown(details['message']);
    case 'node':
      return change === 'diverged' ? shown(details['message']) : `node ${subject(node, change, details)}`;
    case 'link': {
      const name = (ends as readonly number[]).join('-');
      return `link ${change === 'faults' ? `${name} ${faultsEventText(details)}` : subject(name, change, details)}`;
    }
    default:
      return fieldsText(details);
  }
}

/** The most important facts about a cluster in one line, without numbers that always grow. */
export function describeStatus(status: ClusterStatus | EtcdStatus): string {
  const leader = describeLeader(status);
  const health = status.healthy ? 'healthy' : `unhealthy: ${status.problems.join('; ')}`;
  return [`${leader}, ${health}`, ...(status.metadata?.problems ?? []).map(({ detail }) => detail)].join('; ');
}

function describeLeader(status: ClusterStatus | EtcdStatus): string {
  if (isEtcd(status)) {
    const { controller, writer, head } = status;
    return controllerText({ writer: controller, here: controller === writer, term: head.term });
  }
  return status.leader === null ? 'no leader' : `node ${status.leader} leads term ${status.term}`;
}

function controllerText({ writer, here, term }: Fields): string {
  if (typeof writer !== 'string') return 'no process leads';
  return `${processText(writer, here === true ? writer : '')} leads term ${shown(term)}`;
}

function healthText(healthy: boolean, reasons: readonly HealthProblem[]): string {
  return [healthy ? 'healthy' : 'unhealthy', ...reasons.map(({ detail }) => detail)].join('; ');
}

/** For example "2 stopped, stopReason killed". */
function subject(name: unknown, change: unknown, details: Fields): string {
  const more = fieldsText(details);
  return `${shown(name)} ${shown(change)}${more === '' ? '' : `, ${more}`}`;
}

function recordText(record: ChangedRecord): string {
  const { before, after } = record;
  const differences = before !== undefined && after !== undefined ? differencesText(before, after) : '';
  return `${nameOf(record)} ${actionOf(record)}${differences === '' ? '' : `: ${differences}`}`;
}

function nameOf({ kind, key }: ChangedRecord): string {
  return `${kind} ${key}`;
}

function topicOf({ key }: ChangedRecord): string {
  return key.slice(0, key.lastIndexOf(':'));
}

function actionOf({ before, after }: ChangedRecord): string {
  if (before === undefined) return 'created';
  return after === undefined ? 'deleted' : 'changed';
}

/** Fields that change whenever any other does, or mean nothing on their own. */
const NOT_SHOWN = new Set(['modifiedAt', 'partitionEpoch', 'lastHeartbeat', 'stateSince']);

/** Lists a topic's own settings next to its other fields. The event does not say which defaults the brokers have. */
function shownFields(record: Fields): Fields {
  const { config, ...rest } = record;
  return config === undefined ? rest : { ...rest, ...changedSettingsOf(config as TopicInfo['config']) };
}

function differencesText(recordBefore: Fields, recordAfter: Fields): string {
  const before = shownFields(recordBefore);
  const after = shownFields(recordAfter);
  // A name with a dot is a topic setting.
  const textOf = (fields: Fields, name: string): string =>
    shown(fields[name] ?? (name.includes('.') ? 'default' : null));
  return Object.keys({ ...before, ...after })
    .filter((name) => !NOT_SHOWN.has(name) && JSON.stringify(before[name]) !== JSON.stringify(after[name]))
    .map((name) => `${name} ${textOf(before, name)} → ${textOf(after, name)}`)
    .join(', ');
}

function fieldsText(fields: Fields): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `${name} ${shown(value)}`)
    .join(', ');
}

function shown(value: unknown): string {
  if (value === undefined || value === null) return 'none';
  if (Array.isArray(value)) return value.map(shown).join(',') || 'none';
  if (typeof value === 'object') return 'id' in value ? shown(value.id) : fieldsText(value as Fields);
  return typeof value === 'string' ? value : JSON.stringify(value);
}
