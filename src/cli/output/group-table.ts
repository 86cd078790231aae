/** The table of consumer groups, with the number of unread messages. */

import type { ConsumerGroup } from '../../index.ts';
import { orDash, type Column } from './tables.ts';

export type ListedGroup = Omit<ConsumerGroup, 'offsets' | 'partitions'>;

export const GROUP_COLUMNS: readonly Column<ListedGroup>[] = [
  { heading: 'GROUP', text: ({ groupId }) => groupId },
  { heading: 'STATE', text: ({ state }) => state, colour: ({ state }) => (state === 'Stable' ? 'green' : undefined) },
  { heading: 'PROTOCOL TYPE', text: ({ protocolType }) => orDash(protocolType) },
  { heading: 'MEMBERS', text: ({ members }) => members, align: 'right' },
  { heading: 'LAG', text: ({ lag }) => lagText(lag), align: 'right' },
  { heading: 'WAITING', text: ({ waiting }) => lagText(waiting), align: 'right' },
];

/** An unknown lag is shown as a dash. */
export function lagText(lag: number | null): string {
  return String(lag ?? '-');
}
