/** The items of `watchLinks()` as text, for `conclave watch` and the console. */
import type { FaultItem, LinkMessage, RecordedItem } from './link-items.ts';

const SHOWN_APART = new Set(['at', 'kind', 'from', 'to', 'dropped']);

/** For example `3→2 requestVote term 2, lastLogIndex 7, lastLogTerm 1, leadershipTransfer false`. */
export function describeLinkItem(item: RecordedItem): string {
  if (item.kind === 'role')
    return `node ${item.node} is ${item.role}${item.term === undefined ? '' : ` in term ${item.term}`}`;
  if (item.kind === 'discard') return `node ${item.node} discards its entries from index ${item.fromIndex}`;
  if (item.kind === 'skipped') return `${item.count} skipped, since the reader was too slow`;
  if ('peer' in item) return `link ${linkNameOf(item)} is ${item.kind}`;
  if ('node' in item) return `node ${item.node} is ${item.kind}`;
  return `${item.from}→${item.to} ${item.kind} ${describeFields(item)}${item.dropped ? ' (dropped)' : ''}`;
}

export function linkNameOf({ node, peer, isOneWay }: Extract<FaultItem, { peer: number }>): string {
  return `${node}${isOneWay ? '→' : '–'}${peer}`;
}

export function describeFields(message: LinkMessage): string {
  return Object.entries(message)
    .filter(([name]) => !SHOWN_APART.has(name))
    .map(([name, value]) => `${name} ${String(value)}`)
    .join(', ');
}
