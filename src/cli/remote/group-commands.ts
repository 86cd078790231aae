/** `conclave group`: shows and changes the consumer groups of a running cluster. */

import type { Command } from 'commander';
import type {
  CommittedOffset,
  GroupDescription,
  GroupMemberDescription,
  GroupOffset,
  GroupPartition,
  Rebalance,
} from '../../index.js';
import { done, rowsOf, sections, type Answer } from './answer.js';
import { groupHelperVerbs } from './group-helper-commands.js';
import { GROUP_COLUMNS, lagText, type ListedGroup } from '../output/group-table.js';
import { segment } from './remote.js';
import { factLines, formatDuration, formatTime, listing, orDash, type Column } from '../output/tables.js';
import { readingVerb, noun, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

const EXAMPLES = [
  'group list',
  'group describe billing',
  'group wait billing --timeout 30s',
  'group reset-offsets billing --to start',
  'group rebalance billing',
  'group delete billing',
];

/** Older services send no lag. */
type Offset = Omit<CommittedOffset, 'committedAt'> & Partial<Pick<GroupOffset, 'endOffset' | 'lag'>>;
type Partition = Pick<GroupPartition, 'topic' | 'partition' | 'offset' | 'metadata'> &
  Partial<Pick<GroupPartition, 'endOffset' | 'unread'>>;

interface Described {
  group: GroupDescription;
  offsets: Offset[];
  /** Older services send only those with a committed offset. */
  partitions?: Partition[];
  lag?: number | null;
  rebalances?: Rebalance[];
}

function memberColumns(topics: GroupDescription['subscribed']): readonly Column<GroupMemberDescription>[] {
  return MEMBER_COLUMNS.map((column) =>
    column.heading === 'ASSIGNMENT' ? { ...column, text: (member) => orDash(assignmentOf(member, topics)) } : column,
  );
}

/** Members of the consumer protocol have partitions by the ids of their topics: `orders: 0, 1`. */
function assignmentOf(
  { assignment, consumer }: GroupMemberDescription,
  topics: GroupDescription['subscribed'],
): string {
  if (consumer === undefined) return assignment;
  const partitionsOf = (topicId: string): readonly number[] => consumer.assigned[topicId] ?? [];
  const read = (topics ?? []).filter(({ topicId }) => partitionsOf(topicId).length > 0);
  return read.map(({ name, topicId }) => `${name}: ${partitionsOf(topicId).join(', ')}`).join('; ');
}

const MEMBER_COLUMNS: readonly Column<GroupMemberDescription>[] = [
  { heading: 'MEMBER', text: ({ memberId }) => memberId },
  { heading: 'SESSION', text: ({ sessionTimeoutMs }) => formatDuration(sessionTimeoutMs), align: 'right' },
  { heading: 'REBALANCE', text: ({ rebalanceTimeoutMs }) => formatDuration(rebalanceTimeoutMs), align: 'right' },
  { heading: 'ASSIGNMENT', text: ({ assignment }) => orDash(assignment) },
  { heading: 'METADATA', text: ({ metadata }) => orDash(metadata), wide: true },
];

const PARTITION_COLUMNS: readonly Column<Partition>[] = [
  { heading: 'TOPIC', text: ({ topic }) => topic },
  { heading: 'PARTITION', text: ({ partition }) => partition, align: 'right' },
  { heading: 'OFFSET', text: ({ offset }) => offset ?? '-', align: 'right' },
  { heading: 'END', text: ({ endOffset }) => endOffset ?? '-', align: 'right' },
  { heading: 'LAG', text: ({ unread }) => lagText(unread), align: 'right' },
  { heading: 'METADATA', text: ({ metadata }) => orDash(metadata), wide: true },
];

const REBALANCE_COLUMNS: readonly Column<Rebalance>[] = [
  { heading: 'REBALANCED', text: ({ at }) => formatTime(at) },
  { heading: 'GENERATION', text: ({ generation }) => generation, align: 'right' },
  { heading: 'MEMBERS', text: ({ members }) => members, align: 'right' },
  {
    heading: 'TOOK',
    text: ({ durationMs }) => (durationMs === null ? '-' : formatDuration(durationMs)),
    align: 'right',
  },
  { heading: 'CAUSE', text: causeOf },
];

function causeOf({ causes: [{ message, clientReason }, ...others] }: Rebalance): string {
  const reason = clientReason === null ? '' : ` Its reason: "${clientReason}"`;
  return `${message}${reason}${others.length === 0 ? '' : ` (and ${others.length} more)`}`;
}

export function groupCommands(ask: AskRemote): Command {
  const group = noun('group', 'manage consumer groups: members, offsets and lag', EXAMPLES);
  group.addCommand(
    readingVerb('list', 'list the groups by id').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/groups')) as ListedGroup[], GROUP_COLUMNS));
    }),
  );
  group.addCommand(
    readingVerb('describe <id>', 'show a group with its members, offsets, lag and last rebalances').action(
      (id: string, options: ParsedRemoteOptions) => {
        const path = `/groups/${segment(id)}`;
        ask(options, async (remote) => description((await remote.get(path)) as Described));
      },
    ),
  );
  group.addCommand(
    verb('delete <id>', 'delete a group without members, with its offsets').action(
      (id: string, options: ParsedRemoteOptions) => {
        const path = `/groups/${segment(id)}`;
        ask(options, async (remote) => {
          await remote.send('DELETE', path);
          return done({ deleted: id }, `group ${id} deleted`);
        });
      },
    ),
  );
  for (const command of groupHelperVerbs(ask)) group.addCommand(command);
  return group;
}

function description(described: Described): Answer {
  const { group, offsets, lag, rebalances = [] } = described;
  const partitions = described.partitions ?? offsets.map((each) => ({ ...each, unread: each.lag ?? null }));
  return {
    json: described,
    text: (style) =>
      sections(
        factLines([
          ['group', group.groupId],
          ['state', group.state],
          ['generation', String(group.generation)],
          ['protocol', [group.protocolType, group.protocol].filter((each) => each !== '').join(', ') || '-'],
          ['leader', orDash(group.leader)],
          ['lag', lagText(lag)],
        ]),
        group.members.length === 0 ? 'no members' : listing(memberColumns(group.subscribed), group.members, style),
        partitions.length === 0 ? 'no offsets' : listing(PARTITION_COLUMNS, partitions, style),
        rebalances.length === 0 ? '' : listing(REBALANCE_COLUMNS, rebalances, style),
      ),
  };
}
