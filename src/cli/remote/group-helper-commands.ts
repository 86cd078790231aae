/** The verbs of `conclave group` that wait for a group, disturb its members, or move its offsets. */

import { InvalidArgumentError, Option, type Command } from 'commander';
import type { MovedOffset, OffsetReset } from '../../index.ts';
import { done, rowsOf } from './verb-result.ts';
import { usageError } from '../errors.ts';
import { countUpTo } from '../options.ts';
import { parsePosition } from './positions.ts';
import { segment } from './remote.ts';
import type { Column } from '../output/tables.ts';
import { parseWholeNumber, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

/** The limit if `--timeout` is not given. The service's default is meant for a group that has already joined. */
const WAIT_MS = 60_000;
const MAX_MEMBERS = 1_000_000;
const TARGETS = 'start, end, an offset, or @TIME';

interface WaitOptions extends ParsedRemoteOptions {
  topic?: string[];
  members?: number;
}

interface ResetOptions extends ParsedRemoteOptions {
  to?: OffsetReset;
  shiftBy?: number;
  topic?: string[];
  partition?: number;
  dryRun?: true;
}

const MOVED_COLUMNS: readonly Column<MovedOffset>[] = [
  { heading: 'TOPIC', text: ({ topic }) => topic },
  { heading: 'PARTITION', text: ({ partition }) => partition, align: 'right' },
  { heading: 'PREVIOUS', text: ({ previous }) => previous ?? '-', align: 'right' },
  { heading: 'OFFSET', text: ({ offset }) => offset, align: 'right' },
];

export function groupHelperVerbs(ask: AskRemote): Command[] {
  const wait = (name: string, outcome: string) => (id: string, options: WaitOptions) => {
    const path = `/groups/${segment(id)}/${name}`;
    ask({ timeout: WAIT_MS, ...options }, async (remote) => {
      await remote.send('POST', path, { topics: options.topic, members: options.members });
      return done({ groupId: id }, `group ${id} ${outcome}`);
    });
  };
  return [
    verb('wait <id>', 'wait until a group has read and committed all messages')
      .addOption(topicOption('those that it reads'))
      .action(wait('wait', 'has read all messages')),
    verb('wait-for-consumers <id>', 'wait until its consumers get every message that is sent from now on')
      .addOption(topicOption('those that it reads'))
      .addOption(new Option('--members <count>', 'at least this many (default: 1)').argParser(countUpTo(MAX_MEMBERS)))
      .action(wait('wait-for-consumers', 'is ready')),
    resetVerb(ask),
    verb('evict <id>', 'remove a member, as the end of its session would')
      .argument('[member]', 'a member id, an instance id or a client id (default: the first member)')
      .action((id: string, member: string | undefined, options: ParsedRemoteOptions) => {
        const path = `/groups/${segment(id)}/evict`;
        ask(options, async (remote) => {
          const evicted = (await remote.send('POST', path, { member })) as { memberId: string };
          return done(evicted, `member ${evicted.memberId} evicted from group ${id}`);
        });
      }),
    verb('rebalance <id>', 'make a group rebalance, and wait until it is stable again').action(
      wait('rebalance', 'has rebalanced'),
    ),
  ];
}

function resetVerb(ask: AskRemote): Command {
  return verb('reset-offsets <id>', 'move the offsets of a group without members')
    .addOption(new Option('--to <position>', TARGETS).argParser(parseTarget))
    .addOption(new Option('--shift-by <count>', 'such as 10 or -10').argParser(parseDistance).conflicts('to'))
    .addOption(topicOption('those in which it has offsets'))
    .addOption(new Option('-p, --partition <number>', 'only this partition').argParser(parseWholeNumber))
    .option('--dry-run', 'only show the new offsets')
    .action((id: string, options: ResetOptions) => {
      const { to, shiftBy, topic: topics, partition, dryRun: validateOnly } = options;
      if (to === undefined && shiftBy === undefined)
        throw usageError('Specify --to or --shift-by, for example: --to start');
      const path = `/groups/${segment(id)}/reset-offsets`;
      const body = { ...to, shiftBy, topics, partition, validateOnly };
      ask(options, async (remote) => rowsOf((await remote.send('POST', path, body)) as MovedOffset[], MOVED_COLUMNS));
    });
}

function topicOption(defaultValue: string): Option {
  return new Option('--topic <names>', `only these, such as orders,bills (default: ${defaultValue})`).argParser(
    (text, before: string[] | undefined) => [...(before ?? []), ...text.split(',')],
  );
}

function parseTarget(text: string): OffsetReset {
  const position = /^[+-]/.test(text) ? null : parsePosition(text);
  if (position === null) throw new InvalidArgumentError(`It must be ${TARGETS}. To move by a count, use --shift-by.`);
  if ('from' in position) return { to: position.from === 'start' ? 'earliest' : 'latest' };
  return 'offset' in position ? { to: position.offset } : position;
}

function parseDistance(text: string): number {
  return (text.startsWith('-') ? -1 : 1) * parseWholeNumber(text.replace(/^[+-]/, ''));
}
