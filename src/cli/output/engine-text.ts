/** Formats the status of a store on etcd, with its controller and its log, and names a user's state machine. */

import type { EtcdStatus, TimerStatus } from '../../index.ts';
import { warningInCommandTerms } from '../rewording.ts';
import { formatBytes } from './tables.ts';
import { timerText } from './timer-text.ts';

const SHOWN_LENGTH = 8;

export function engineFacts(status: EtcdStatus): (readonly [name: string, value: string])[] {
  const { endpoint, endpoints, prefix, etcd, head, appliedIndex, snapshotIndex, refused } = status;
  const others = endpoints.length > 1 ? ` (of ${endpoints.length})` : '';
  const size = 'unknown' in etcd ? '' : `, ${formatBytes(etcd.databaseBytes)}`;
  const version = 'unknown' in etcd ? '' : ` ${etcd.version}`;
  return [
    ['engine', `etcd${version} at ${endpoint}${others}, prefix ${prefix}${size}`],
    ...refused.map(({ detail }) => ['', detail] as const),
    ['log', `up to entry ${head.index}, applied ${appliedIndex}, snapshot ${snapshotIndex}`],
    ['leader', leaderText(status)],
  ];
}

/** Null if the prefix has the newest format. `url`: of the service. `stateMachine`: absent for the metadata. */
export function describeOlderFormat(status: EtcdStatus, url: string, stateMachine?: string): string | null {
  if (status.hasOlderFormat !== true) return null;
  const { endpoints, prefix, version } = status;
  const start = `The prefix ${prefix} still has the format of an earlier release. Once every process runs this release,`;
  if (stateMachine === undefined)
    return `${start} run: conclave upgrade --endpoints ${endpoints.join(',')} --prefix ${prefix}`;
  return version === undefined
    ? `${start} call upgrade() of connectStateMachine().`
    : `${start} run: conclave upgrade --url ${url}`;
}

/** For example "process 1b2c3d4e (here), term 3". */
function leaderText({ controller, writer, head }: Pick<EtcdStatus, 'controller' | 'writer' | 'head'>): string {
  return controller === null ? 'none' : `${processText(controller, writer)}, term ${head.term}`;
}

/** Shortens a process name. The names are long, and a prefix is enough to distinguish them. */
export function processText(writer: string, here: string): string {
  return `process ${writer.slice(0, SHOWN_LENGTH)}${writer === here ? ' (here)' : ''}`;
}

export function timerFacts(timers: readonly TimerStatus[] = []): (readonly [name: string, value: string])[] {
  return timers.map((timer, index) => [index === 0 ? 'timers' : '', warningInCommandTerms(timerText(timer))]);
}

/** `version`: the one in force. A state machine with bytes has none. */
export function machineFact(name: string, version: number | undefined): readonly [name: string, value: string] {
  return ['replicates', version === undefined ? name : `${name}, version ${version}`];
}
