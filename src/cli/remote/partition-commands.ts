/** `conclave partition`: shows the partitions of a running cluster, and changes their replicas and leaders. */

import { readFileSync } from 'node:fs';
import { Argument, type Command } from 'commander';
import { isReassigning } from '../../metadata/partitions/reassignment.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { readReassignment } from '../../metadata/formats/reassignment.ts';
import { MAX_CHANGES_PER_OPERATION } from '../../metadata/limits.ts';
import { partitionId } from '../../metadata/model.ts';
import type { PartitionChange, PartitionInfo } from '../../index.ts';
import { standsForStdin } from '../../base/platform/stdin.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { decodeText } from '../../base/input/text-input.ts';
import { counted } from '../../base/text/words.ts';
import { done, rowsOf, type VerbResult } from './verb-result.ts';
import { usageError } from '../errors.ts';
import { parseId } from '../options.ts';
import type { RunningState } from '../output/broker-table.ts';
import { isUnderReplicated, PARTITION_COLUMNS } from '../output/partition-table.ts';
import { listing } from '../output/tables.ts';
import { segment, type Remote } from './remote.ts';
import { readingVerb, noun, parseBrokerIds, parsePartition, parseWholeNumber, repeatable, verb } from './verbs.ts';
import type { AskRemote, ParsedRemoteOptions } from './verbs.ts';

const EXAMPLES = [
  'partition list orders',
  'partition list --under-replicated',
  'partition reassign orders:0 4,1,2',
  'partition reassign --file moves.json',
  'partition reassign orders:0 --cancel',
  'partition elect                          preferred leaders of all partitions',
  'partition elect orders:0 --unclean',
  'partition elect --unclean --all          every partition without a leader',
  'partition move-leader orders:0',
  'partition set-isr orders:0 4,1           with --brokers 0, this ends the reassignment to 4,1',
];

interface PartitionName {
  topic: string;
  partition: number;
}

interface ListOptions extends ParsedRemoteOptions {
  underReplicated?: true;
  offline?: true;
  reassigning?: true;
}

interface ReassignOptions extends ParsedRemoteOptions {
  file?: string;
  cancel?: true;
}

interface ElectOptions extends ParsedRemoteOptions {
  unclean?: true;
  all?: true;
}

interface Move extends PartitionName {
  /** Null cancels the reassignment. */
  replicas: readonly number[] | null;
}

export function partitionCommands(ask: AskRemote): Command {
  const partition = noun('partition', 'manage partitions: list, reassign, elect leaders', EXAMPLES);
  partition.addCommand(
    readingVerb('list [topic]', 'list the partitions of a topic, or of all topics')
      .option('--under-replicated', 'only partitions with replicas that are not in sync')
      .option('--offline', 'only partitions without a leader')
      .option('--reassigning', 'only partitions that are being reassigned')
      .action((topic: string | undefined, options: ListOptions) => {
        ask(options, async (remote) => {
          const all = (await remote.get(listPath(topic, options))) as PartitionInfo[];
          return rowsOf(all.filter(wanted(topic, options)), PARTITION_COLUMNS);
        });
      }),
  );
  partition.addCommand(
    verb('reassign', 'move a partition to these brokers, the preferred leader first')
      .addArgument(new Argument('[partition]', 'such as orders:0').argParser(parsePartition))
      .addArgument(new Argument('[brokers]', 'such as 4,1,2').argParser(parseBrokerIds))
      .option('--file <file>', 'a reassignment file of kafka-reassign-partitions')
      .option('--cancel', 'cancel a reassignment that is in progress')
      .action((name: PartitionName | undefined, replicas: number[] | undefined, options: ReassignOptions) => {
        const changes = movesOf(name, replicas, options);
        ask(options, async (remote) => {
          const partitions = (await remote.send('POST', '/reassignments', { changes })) as PartitionInfo[];
          return changed(
            partitions,
            options.cancel === true ? 'back to where they were' : await progressOf(remote, partitions),
          );
        });
      }),
  );
  const verbs = [
    electVerb(ask),
    moveLeaderVerb(ask),
    createVerb(ask),
    updateVerb(ask),
    setVerb(ask, 'replicas'),
    setVerb(ask, 'isr'),
  ];
  for (const command of verbs) partition.addCommand(command);
  return partition;
}

function partitionVerb(name: string, description: string): Command {
  return verb(name, description).addArgument(new Argument('<partition>', 'such as orders:0').argParser(parsePartition));
}

function brokersArgument(): Argument {
  return new Argument('<brokers>', 'such as 4,1,2').argParser(parseBrokerIds);
}

function pathOf({ topic, partition }: PartitionName): string {
  return `/topics/${segment(topic)}/partitions/${partition}`;
}

function electVerb(ask: AskRemote): Command {
  return verb('elect', 'elect the preferred leaders')
    .addArgument(
      new Argument('[partitions...]', 'such as orders:0 orders:1 (default: all)').argParser(repeatable(parsePartition)),
    )
    .option('--unclean', 'also elect a replica that is not in sync; the messages that it lacks are lost')
    .option('--all', 'with --unclean: take every partition without a leader')
    .action((partitions: PartitionName[] | undefined, options: ElectOptions) => {
      const { unclean = false, all = false } = options;
      const named = partitions !== undefined && partitions.length > 0;
      if (named && all) throw usageError('Specify either partitions or --all.');
      if (unclean && !named && !all)
        throw usageError(
          '--unclean can lose messages, so the partitions must be named. For all without a leader, add --all.',
        );
      const body = { kind: unclean ? 'unclean' : 'preferred', ...(named ? { partitions } : {}) };
      ask(options, async (remote) => {
        const elected: PartitionInfo[] = [];
        let batch: PartitionInfo[];
        do {
          batch = (await remote.send('POST', '/elections', body)) as PartitionInfo[];
          elected.push(...batch);
        } while (!named && batch.length === MAX_CHANGES_PER_OPERATION);
        return changed(elected, 'led by another replica now');
      });
    });
}

function createVerb(ask: AskRemote): Command {
  return partitionVerb('create', 'create a partition on these brokers, after topic create --unassigned')
    .addArgument(brokersArgument())
    .action((name: PartitionName, replicas: number[], options: ParsedRemoteOptions) => {
      const body = { partitions: [{ ...name, replicas }] };
      ask(options, async (remote) =>
        changed((await remote.send('POST', '/partitions', body)) as PartitionInfo[], 'created'),
      );
    });
}

function updateVerb(ask: AskRemote): Command {
  return partitionVerb('update', 'change the record of a partition in one step; not while brokers run')
    .option('--leader <broker>', 'an in-sync replica, or 0 for none', parseWholeNumber)
    .option('--leader-epoch <epoch>', 'the epoch of that leader (default: the next one)', parseWholeNumber)
    .option('--replicas <brokers>', 'such as 4,1,2', parseBrokerIds)
    .option('--isr <brokers>', 'the in-sync replicas', parseBrokerIds)
    .action((name: PartitionName, options: ParsedRemoteOptions & PartitionChange) => {
      const { leader, leaderEpoch, replicas, isr } = options;
      if ((leader ?? leaderEpoch ?? replicas ?? isr) === undefined)
        throw usageError('Nothing to update. Specify --leader, --leader-epoch, --replicas or --isr.');
      const body = { leader, leaderEpoch, replicas, isr };
      ask(options, async (remote) =>
        changed([(await remote.send('PATCH', pathOf(name), body)) as PartitionInfo], 'updated'),
      );
    });
}

function setVerb(ask: AskRemote, list: 'replicas' | 'isr'): Command {
  return partitionVerb(
    `set-${list}`,
    `set the ${list === 'isr' ? 'in-sync replicas' : list} at once; not while brokers run`,
  )
    .addArgument(brokersArgument())
    .action((name: PartitionName, brokers: number[], options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        const updated = await remote.send('POST', `${pathOf(name)}/${list}`, { [list]: brokers });
        return changed([updated as PartitionInfo], 'updated');
      });
    });
}

function moveLeaderVerb(ask: AskRemote): Command {
  return partitionVerb('move-leader', 'make another in-sync replica the leader')
    .addArgument(new Argument('[broker]', 'default: the next in-sync replica').argParser(parseId))
    .action((name: PartitionName, broker: number | undefined, options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        const moved = (await remote.send('POST', '/leaders', { ...name, broker })) as { broker: number };
        return done(moved, `broker ${moved.broker} leads ${partitionId(name.topic, name.partition)}`);
      });
    });
}

function listPath(topic: string | undefined, { reassigning, underReplicated, offline }: ListOptions): string {
  if (reassigning === true) return '/reassignments';
  if (topic !== undefined) return `/partitions?topic=${encodeURIComponent(topic)}`;
  return (underReplicated ?? offline) === true ? '/partitions?onlyProblems=true' : '/partitions';
}

function wanted(topic: string | undefined, options: ListOptions): (partition: PartitionInfo) => boolean {
  return (partition) =>
    (topic === undefined || partition.topic === topic) &&
    (options.underReplicated !== true || isUnderReplicated(partition)) &&
    (options.offline !== true || partition.leader === 0);
}

function movesOf(name: PartitionName | undefined, replicas: number[] | undefined, options: ReassignOptions): Move[] {
  if (options.file !== undefined) {
    if (replicas !== undefined || name !== undefined) throw usageError('Specify either --file or a partition.');
    const moves = readMoves(options.file);
    return options.cancel === true ? moves.map((move) => ({ ...move, replicas: null })) : moves;
  }
  if (name === undefined) throw usageError('Specify a partition, for example: partition reassign orders:0 4,1,2');
  if (options.cancel === true) {
    if (replicas !== undefined) throw usageError('--cancel must be used without brokers.');
    return [{ ...name, replicas: null }];
  }
  if (replicas !== undefined) return [{ ...name, replicas }];
  throw usageError(
    `Specify the new brokers, for example: partition reassign ${partitionId(name.topic, name.partition)} 4,1,2`,
  );
}

function readMoves(file: string): Move[] {
  try {
    return readReassignment(decodeText(readFileSync(file === '/dev/stdin' || standsForStdin(file) ? 0 : file)));
  } catch (error) {
    if (error instanceof ClusterError) throw usageError(`${file}: ${error.message}`);
    throw usageError(`Cannot read ${file}: ${causeOf(error)}.`);
  }
}

async function progressOf(remote: Remote, partitions: readonly PartitionInfo[]): Promise<string> {
  const pending = partitions.filter(isReassigning);
  const [first] = pending;
  if (first === undefined) return 'reassigned';
  const state = pending.length === partitions.length ? 'pending' : `changed, ${pending.length} of them pending`;
  return `${state} until the new replicas are in sync. ${await nextStep(remote, first)}`;
}

async function nextStep(
  remote: Remote,
  { topic, partition, replicas, removingReplicas = [] }: PartitionInfo,
): Promise<string> {
  // The reassignment has begun, so advice must not fail the command.
  const brokers = (await remote.get('/brokers').catch(() => null)) as Partial<RunningState>[] | null;
  if (brokers === null || brokers.some(({ state }) => state !== 'record'))
    return 'To follow the move, run: conclave partition list --reassigning';
  const target = replicas.filter((id) => !removingReplicas.includes(id));
  return `No broker runs here to report that. To complete a move, run: conclave partition set-isr ${partitionId(topic, partition)} ${target.join()}`;
}

function changed(partitions: PartitionInfo[], what: string): VerbResult {
  return {
    json: partitions,
    text: (style) => {
      const line = `${counted(partitions.length, 'partition')} ${what}`;
      return partitions.length === 0 ? line : `${line}\n\n${listing(PARTITION_COLUMNS, partitions, style)}`;
    },
  };
}
