/** Describes one problem in a line: its kind, the number, and a few names. */
import type { BrowsedTopic, HealthProblem } from '../../index.ts';
import { whole } from './numbers.ts';

/** Singular and plural. */
const NOUNS: Readonly<Record<string, readonly [one: string, more: string]>> = {
  stoppedNodes: ['node is stopped', 'nodes are stopped'],
  pausedNodes: ['node is paused', 'nodes are paused'],
  nodesNotVoting: ['node is not a voter', 'nodes are not voters'],
  laggingNodes: ['node lags behind', 'nodes lag behind'],
  unreachableNodes: ['node has no contact with the leader', 'nodes have no contact with the leader'],
  unconnectedLinks: ['link is not connected', 'links are not connected'],
  fencedBrokers: ['broker is fenced', 'brokers are fenced'],
  offlinePartitions: ['partition has no leader', 'partitions have no leader'],
  underReplicatedPartitions: ['partition is under-replicated', 'partitions are under-replicated'],
  underMinIsrPartitions: ['partition is under its min ISR', 'partitions are under their min ISR'],
};

const SHOWN_NAMES = 5;

/** For unknown kinds, the text comes from the service. */
export function reasonText({ reason, count, names, detail }: HealthProblem): string {
  if (reason === 'noLeader') return detail.startsWith('no leader: ') ? detail : 'no leader';
  const nouns = NOUNS[reason];
  if (nouns === undefined) return detail;
  const shown = names.slice(0, SHOWN_NAMES).join(', ');
  return `${whole(count)} ${count === 1 ? nouns[0] : nouns[1]}: ${shown}${count > SHOWN_NAMES ? ', …' : ''}`;
}

export const PARTITION_PROBLEMS = {
  offlinePartitions: 'offline',
  underReplicatedPartitions: 'under-replicated',
  underMinIsrPartitions: 'under min ISR',
} as const;

/** How many partitions of a topic have each problem. Empty if none has any. */
export function problemsText(problems: BrowsedTopic['problems']): string {
  const counted = Object.entries(PARTITION_PROBLEMS).flatMap(([reason, text]) => {
    const count = problems[reason as keyof typeof PARTITION_PROBLEMS];
    return count === undefined ? [] : [`${whole(count)} ${text}`];
  });
  return counted.join(', ');
}
