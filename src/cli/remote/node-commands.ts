/** `conclave node`: shows and controls the Raft nodes of a running cluster. */

import { Argument, type Command } from 'commander';
import type { ClusterStatus, NodeStatus } from '../../index.ts';
import { done, rowsOf, type VerbResult } from './verb-result.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { parseId } from '../options.ts';
import type { Remote } from './remote.ts';
import { ROLE_COLUMN, withRegion, type Column } from '../output/tables.ts';
import {
  readingVerb,
  MEMBER_VERBS,
  noun,
  verb,
  type AskRemote,
  type ParsedRemoteOptions,
  type PlainVerb,
} from './verbs.ts';

const EXAMPLES = [
  'node list',
  'node kill leader                         the node that leads now',
  'node restart 2 --wipe                    it comes back empty, as a new member',
  'node pause 3 && conclave node resume 3',
  'node transfer 2                          hand the leadership to node 2',
];

/** The same columns as `etcdctl endpoint status`. */
export const NODE_COLUMNS: readonly Column<NodeStatus>[] = [
  { heading: 'NODE', text: ({ id }) => id },
  ROLE_COLUMN,
  { heading: 'IS LEADER', text: ({ role }) => String(role === 'leader') },
  { heading: 'IS LEARNER', text: ({ voter }) => String(!voter) },
  { heading: 'RAFT TERM', text: ({ term }) => term, align: 'right' },
  { heading: 'RAFT INDEX', text: ({ commitIndex }) => commitIndex, align: 'right' },
  { heading: 'RAFT APPLIED INDEX', text: ({ appliedIndex }) => appliedIndex, align: 'right' },
  { heading: 'FIRST LOG', text: ({ firstLogIndex }) => firstLogIndex, align: 'right', wide: true },
  { heading: 'LAST LOG', text: ({ lastLogIndex }) => lastLogIndex, align: 'right', wide: true },
  { heading: 'SNAPSHOT', text: ({ snapshotIndex }) => snapshotIndex, align: 'right', wide: true },
  { heading: 'FOLLOWS', text: ({ leader }) => leader ?? 'none', align: 'right', wide: true },
];

type NodeName = number | 'leader';

const PLAIN_VERBS: readonly PlainVerb[] = [...MEMBER_VERBS, ['transfer', 'make this node the leader', 'leads']];

export function nodeCommands(ask: AskRemote): Command {
  const node = noun('node', 'manage Raft nodes: kill, restart, pause, add, remove', EXAMPLES);
  node.addCommand(
    readingVerb('list', 'list the nodes, with the columns of etcdctl endpoint status').action(
      (options: ParsedRemoteOptions) => {
        ask(options, async (remote) => {
          const nodes = (await remote.get('/nodes')) as NodeStatus[];
          return rowsOf(nodes, withRegion(NODE_COLUMNS, nodes));
        });
      },
    ),
  );
  node.addCommand(
    verb('add', 'add a node, first as a learner and then as a voter')
      .option('--region-of <id>', 'join the region of this node, which may be a removed one', parseId)
      .action((options: ParsedRemoteOptions & { regionOf?: number }) => {
        const { regionOf } = options;
        ask(options, async (remote) => {
          const added = (await remote.send(
            'POST',
            '/nodes',
            regionOf === undefined ? undefined : { regionOf },
          )) as NodeStatus;
          return done(added, `node ${added.id} added`);
        });
      }),
  );
  node.addCommand(
    namedVerb('remove', 'remove a node for good').action((name: NodeName, options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        const id = await idOf(remote, name);
        await remote.send('DELETE', `/nodes/${id}`);
        return done({ removed: id }, `node ${id} removed`);
      });
    }),
  );
  node.addCommand(
    namedVerb('restart', 'start a killed or stopped node with its stored data')
      .option('--wipe', 'without its stored data, as a new member')
      .action((name: NodeName, options: ParsedRemoteOptions & { wipe?: true }) => {
        const body = options.wipe === true ? { wipe: true } : {};
        ask(options, (remote) => act(remote, name, ['restart', 'restarted'], body));
      }),
  );
  node.addCommand(
    namedVerb('snapshot', 'take a snapshot of its state').action((name: NodeName, options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        const id = await idOf(remote, name);
        const taken = (await remote.send('POST', `/nodes/${id}/snapshot`)) as { index: number };
        return done(taken, `node ${id}: a snapshot up to entry ${taken.index}`);
      });
    }),
  );
  for (const [action, description, outcome] of PLAIN_VERBS) {
    node.addCommand(
      namedVerb(action, description).action((name: NodeName, options: ParsedRemoteOptions) => {
        ask(options, (remote) => act(remote, name, [action, outcome]));
      }),
    );
  }
  return node;
}

function namedVerb(name: string, description: string): Command {
  return verb(name, description).addArgument(
    new Argument('<id>', 'number of a node, or: leader').argParser((text) =>
      text === 'leader' ? text : parseId(text),
    ),
  );
}

async function act(
  remote: Remote,
  name: NodeName,
  [action, outcome]: readonly [string, string],
  body?: object,
): Promise<VerbResult> {
  const id = await (action === 'resume' && name === 'leader' ? pausedLeader(remote) : idOf(remote, name));
  return done(await remote.send('POST', `/nodes/${id}/${action}`, body), `node ${id} ${outcome}`);
}

/** A pause ends a leadership, so "leader" soon names another node than the one that was paused. */
async function pausedLeader(remote: Remote): Promise<number> {
  const { leader, nodes } = ((await remote.get('/status')) as { status: ClusterStatus }).status;
  const paused = nodes.filter((node) => node.paused).map(({ id }) => id);
  if (leader !== null && (paused.includes(leader) || paused.length === 0)) return leader;
  const problem =
    leader === null ? 'No node is the leader at the moment.' : `The leader, node ${leader}, is not paused.`;
  const advice = paused.map((id) => ` To resume the paused node ${id}, run: conclave node resume ${id}`).join('.');
  throw new CommandError(`${problem}${advice}`, ExitCode.failure);
}

async function idOf(remote: Remote, name: NodeName): Promise<number> {
  if (name !== 'leader') return name;
  const { status } = (await remote.get('/status')) as { status: ClusterStatus };
  if (status.leader !== null) return status.leader;
  throw new CommandError('No node is the leader at the moment.', ExitCode.failure);
}
