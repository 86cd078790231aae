/** `conclave group`: shows and changes the consumer groups of a running cluster. */

import type { Command } from 'commander';
import type {
  DecodedMember,
  GroupDescription,
  GroupMemberDescription,
  GroupPartition,
  Rebalance,
} from '../../index.ts';
import { isBytes, textToBytes } from '../../metadata/groups/bytes-as-text.ts';
import { counted } from '../../base/text/words.ts';
import { done, rowsOf, sections, type VerbResult } from './verb-result.ts';
import { groupHelperVerbs } from './group-helper-commands.ts';
import { GROUP_COLUMNS, lagText, type ListedGroup } from '../output/group-table.ts';
import { segment } from './remote.ts';
import { factLines, formatDuration, formatTime, listing, orDash, type Column } from '../output/tables.ts';
import { readingVerb, noun, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

const EXAMPLES = [
  'group list',
  'group describe billing',
  'group wait billing --timeout 30s',
  'group reset-offsets billing --to start',
  'group rebalance billing',
  'group delete billing',
];

type Member = GroupMemberDescription & DecodedMember;

interface Described {
  group: Omit<GroupDescription, 'members'> & { members: Member[] };
  partitions: GroupPartition[];
  lag: number | null;
  waiting: number | null;
  rebalances: Rebalance[];
  earlierRebalances: number;
}

/** Such as `orders: 0, 1; bills: 2`. */
function assignmentOf({ partitions, assignment }: Member): string {
  if (partitions === null) return undecoded(assignment);
  const read = Object.entries(partitions).filter(([, numbers]) => numbers.length > 0);
  return read.map(([topic, numbers]) => `${topic}: ${numbers.toSorted((a, b) => a - b).join(', ')}`).join('; ');
}

function subscriptionOf({ topics, consumer, metadata }: Member): string {
  const pattern = consumer?.pattern === undefined ? [] : [`/${consumer.pattern}/`];
  return topics?.concat(pattern).join() ?? undecoded(metadata);
}

function undecoded(data: string): string {
  return isBytes(data) ? `${counted(textToBytes(data).length, 'byte')} in the client's own format` : data;
}

const MEMBER_COLUMNS: readonly Column<Member>[] = [
  { heading: 'MEMBER', text: ({ memberId }) => memberId },
  { heading: 'SESSION', text: ({ sessionTimeoutMs }) => formatDuration(sessionTimeoutMs), align: 'right' },
  { heading: 'REBALANCE', text: ({ rebalanceTimeoutMs }) => formatDuration(rebalanceTimeoutMs), align: 'right' },
  { heading: 'ASSIGNMENT', text: (member) => orDash(assignmentOf(member)) },
  { heading: 'SUBSCRIPTION', text: (member) => orDash(subscriptionOf(member)), wide: true },
];

const PARTITION_COLUMNS: readonly Column<GroupPartition>[] = [
  { heading: 'TOPIC', text: ({ topic }) => topic },
  { heading: 'PARTITION', text: ({ partition }) => partition, align: 'right' },
  { heading: 'OFFSET', text: ({ offset }) => offset ?? '-', align: 'right' },
  { heading: 'END', text: ({ endOffset }) => endOffset ?? '-', align: 'right' },
  { heading: 'LAG', text: ({ offset, unread }) => lagText(offset === null ? null : unread), align: 'right' },
  { heading: 'WAITING', text: ({ offset, unread }) => lagText(offset === null ? unread : null), align: 'right' },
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
  {
    heading: 'OTHER CAUSES',
    text: ({ causes }) =>
      orDash(
        causes
          .slice(1)
          .map(({ message }) => message)
          .join(' '),
      ),
    wide: true,
  },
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
        ask(options, async (remote) => {
          const described = (await remote.get(path)) as Described;
          if (options.output !== 'wide' || described.earlierRebalances === 0) return description(described);
          const rebalances = (await remote.get(`${path}/rebalances`)) as Rebalance[];
          return description({ ...described, rebalances, earlierRebalances: 0 });
        });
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

function description(described: Described): VerbResult {
  const { group, partitions, lag, waiting, rebalances, earlierRebalances: earlier } = described;
  // Members of a share group never have to give up partitions.
  const columns = MEMBER_COLUMNS.filter(({ heading }) => group.type !== 'share' || heading !== 'REBALANCE');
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
          ['waiting', lagText(waiting)],
        ]),
        group.members.length === 0 ? 'no members' : listing(columns, group.members, style),
        partitions.length === 0 ? 'no offsets' : listing(PARTITION_COLUMNS, partitions, style),
        rebalances.length === 0 ? '' : listing(REBALANCE_COLUMNS, rebalances, style),
        earlier === 0 ? '' : `-o wide also shows ${counted(earlier, 'earlier rebalance')}.`,
      ),
  };
}
