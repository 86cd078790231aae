/**
 * `conclave broker`: shows and changes the brokers of a running cluster, and controls those that run in its process.
 */
import { Argument, InvalidArgumentError, Option, type Command } from 'commander';
import type {
  AddedBroker,
  BalanceReport,
  BrokerBalance,
  BrokerInfo,
  BrokerLinkStatus,
  HeartbeatAnswer,
  NewBroker,
} from '../../index.ts';
import { NO_RESOURCES } from '../../metadata/model.ts';
import { counted } from '../../base/text/words.ts';
import { usageError } from '../errors.ts';
import { parseDuration, parseId } from '../options.ts';
import { rateText, STATE_COLUMN, TRAFFIC_COLUMNS, type RunningState } from '../output/broker-table.ts';
import { factLines, formatBytes, formatDuration, formatTime, orDash, type Column } from '../output/tables.ts';
import { done, rowsOf, type VerbResult } from './verb-result.ts';
import type { Remote } from './remote.ts';
import {
  MEMBER_VERBS,
  noun,
  parseWholeNumber,
  readingVerb,
  repeatable,
  verb,
  type AskRemote,
  type ParsedRemoteOptions,
} from './verbs.ts';

const EXAMPLES = [
  'broker list -o wide',
  'broker kill 2                            others lead its partitions',
  'broker restart 2 --wipe                  restart it without its messages',
  'broker cut 1 2                           they no longer replicate from each other',
  'broker register 7 127.0.0.1:9098 --rack rack-1',
  'broker update 7 --resource cpuCores=8',
  'broker heartbeat 7                       from now on, it is fenced if it falls silent',
  'broker drain 7                           move its leaderships to others',
  'broker unregister 7                      its replicas stay, offline',
];

const RESOURCES = Object.keys(NO_RESOURCES);

type Resource = readonly [name: string, amount: number];

interface UpdateOptions extends ParsedRemoteOptions {
  address?: string;
  rack?: string;
  status?: string;
  resource?: Resource[];
}

type DescribedBroker = BrokerInfo & RunningState;

const COLUMNS: readonly Column<DescribedBroker>[] = [
  { heading: 'BROKER', text: ({ id }) => id },
  { heading: 'ADDRESS', text: ({ addr }) => addr },
  { heading: 'RACK', text: ({ rack }) => orDash(rack) },
  {
    heading: 'STATUS',
    text: ({ status }) => status,
    colour: ({ status }) => (status === 'alive' ? 'green' : status === 'draining' ? 'yellow' : 'red'),
  },
  STATE_COLUMN,
  ...TRAFFIC_COLUMNS,
  { heading: 'EPOCH', text: ({ brokerEpoch }) => brokerEpoch, align: 'right', wide: true },
  { heading: 'LAST HEARTBEAT', text: ({ lastHeartbeat }) => timeText(lastHeartbeat), wide: true },
  { heading: 'DISK', text: ({ resources }) => share(resources.diskUsedBytes, resources.diskTotalBytes), wide: true },
  {
    heading: 'MEMORY',
    text: ({ resources }) => share(resources.memoryUsedBytes, resources.memoryTotalBytes),
    wide: true,
  },
  { heading: 'CORES', text: ({ resources }) => resources.cpuCores, align: 'right', wide: true },
];

export function brokerCommands(ask: AskRemote): Command {
  const broker = noun('broker', 'manage brokers: kill, restart, pause, register, drain', EXAMPLES);
  const id = (): Argument => new Argument('<id>', 'number of a broker').argParser(parseId);
  broker.addCommand(
    readingVerb('list', 'list the brokers by id').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/brokers')) as DescribedBroker[], COLUMNS));
    }),
  );
  broker.addCommand(
    readingVerb('describe', 'show a broker and its load')
      .addArgument(id())
      .action((broker: number, options: ParsedRemoteOptions) => ask(options, (remote) => describe(remote, broker))),
  );
  broker.addCommand(
    verb('register', 'add a broker to the metadata, without starting it')
      .addArgument(id())
      .argument('<address>', 'host:port')
      .option('--rack <name>', 'the rack that it is in')
      .action((id: number, addr: string, options: ParsedRemoteOptions & { rack?: string }) => {
        const { rack } = options;
        const body: NewBroker = { id, addr, ...(rack === undefined ? {} : { rack }) };
        ask(options, async (remote) => done(await remote.send('POST', '/brokers', body), `broker ${id} registered`));
      }),
  );
  broker.addCommand(
    verb('unregister', 'remove a broker from the cluster')
      .addArgument(id())
      .action((id: number, options: ParsedRemoteOptions) => {
        ask(options, async (remote) => {
          await remote.send('DELETE', `/brokers/${id}`);
          return done({ unregistered: id }, `broker ${id} unregistered`);
        });
      }),
  );
  broker.addCommand(
    verb('drain', 'move leadership away from a broker, as a shutdown does')
      .addArgument(id())
      .action((id: number, options: ParsedRemoteOptions) => {
        ask(options, async (remote) => {
          const drained = (await remote.send('POST', `/brokers/${id}/drain`)) as BrokerInfo;
          return done(drained, `broker ${id} is ${drained.status}`);
        });
      }),
  );
  broker.addCommand(
    verb('restart', 'restart it with its messages')
      .addArgument(id())
      .option('--wipe', 'without its messages')
      .action((id: number, options: ParsedRemoteOptions & { wipe?: true }) => {
        const body = options.wipe === true ? { wipe: true } : {};
        ask(options, (remote) => act(remote, id, ['restart', 'restarted'], body));
      }),
  );
  for (const [action, description, outcome] of MEMBER_VERBS) {
    broker.addCommand(
      verb(action, description)
        .addArgument(id())
        .action((id: number, options: ParsedRemoteOptions) => {
          ask(options, (remote) => act(remote, id, [action, outcome]));
        }),
    );
  }
  const verbs = [updateVerb(ask), heartbeatVerb(ask), ...brokerLinkVerbs(ask), addVerb(ask), coordinateVerb(ask)];
  for (const command of verbs) broker.addCommand(command);
  return broker;
}

function updateVerb(ask: AskRemote): Command {
  return verb('update', "change a broker's record in the metadata")
    .addArgument(new Argument('<id>', 'number of a broker').argParser(parseId))
    .option('--address <address>', 'host:port')
    .option('--rack <name>', 'the rack that it is in')
    .addOption(new Option('--status <status>', 'its status').choices(['alive', 'dead', 'draining', 'unreachable']))
    .option('--resource <name=amount>', `repeatable; one of ${RESOURCES.join(', ')}`, repeatable(parseResource))
    .action((id: number, options: UpdateOptions) => {
      const { address: addr, rack, status, resource } = options;
      if ((addr ?? rack ?? status ?? resource) === undefined)
        throw usageError('Nothing to update. Specify --address, --rack, --status or --resource.');
      const change = { addr, rack, status, resources: resource && Object.fromEntries(resource) };
      ask(options, async (remote) =>
        done(await remote.send('PATCH', `/brokers/${id}`, change), `broker ${id} updated`),
      );
    });
}

function parseResource(text: string): Resource {
  const [, name = '', amount] = /^(\w+)=(\d{1,16}(?:\.\d+)?)$/.exec(text) ?? [];
  if (RESOURCES.includes(name)) return [name, Number(amount)];
  throw new InvalidArgumentError(`It must be like cpuCores=8, with a plain number and one of ${RESOURCES.join(', ')}.`);
}

function heartbeatVerb(ask: AskRemote): Command {
  return verb('heartbeat', 'send a heartbeat for a broker that is only registered')
    .addArgument(new Argument('<id>', 'number of a broker').argParser(parseId))
    .option('--epoch <epoch>', 'the epoch of its registration (default: the present one)', parseWholeNumber)
    .action((id: number, options: ParsedRemoteOptions & { epoch?: number }) => {
      ask(options, async (remote) => {
        const body = { brokerEpoch: options.epoch };
        const result = (await remote.send('POST', `/brokers/${id}/heartbeat`, body)) as HeartbeatAnswer;
        return done(result, `broker ${id} sent a heartbeat${result.fenced ? ', and is still fenced' : ''}`);
      });
    });
}

function addVerb(ask: AskRemote): Command {
  return verb('add', 'start another broker')
    .addOption(new Option('--id <id>', 'its id (default: the next free one)').argParser(parseId))
    .addOption(new Option('--port <port>', 'its port (default: a free one)').argParser(parseWholeNumber))
    .option('--rack <name>', 'the rack that it is in')
    .action((options: ParsedRemoteOptions & AddedBroker) => {
      const { id, port, rack } = options;
      ask(options, async (remote) => {
        const added = (await remote.send('POST', '/brokers/add', { id, port, rack })) as {
          id: number;
          address: string;
        };
        return done(added, `broker ${added.id} runs at ${added.address}`);
      });
    });
}

function coordinateVerb(ask: AskRemote): Command {
  return verb('coordinate', 'make a broker the coordinator of a group or a transactional id')
    .addArgument(new Argument('[id]', 'default: the next running broker').argParser(parseId))
    .option('--group <id>', 'the group')
    .addOption(new Option('--transactional-id <id>', 'the transactional id').conflicts('group'))
    .action(
      (broker: number | undefined, options: ParsedRemoteOptions & { group?: string; transactionalId?: string }) => {
        const { group, transactionalId } = options;
        const name = group ?? transactionalId;
        if (name === undefined) throw usageError('Specify --group or --transactional-id.');
        ask(options, async (remote) => {
          const moved = (await remote.send('POST', '/coordinators', { group, transactionalId, broker })) as {
            broker: number;
          };
          return done(moved, `broker ${moved.broker} coordinates ${name}`);
        });
      },
    );
}

async function act(
  remote: Remote,
  id: number,
  [action, outcome]: readonly [string, string],
  body?: object,
): Promise<VerbResult> {
  return done(await remote.send('POST', `/brokers/${id}/${action}`, body), `broker ${id} ${outcome}`);
}

async function describe(remote: Remote, id: number): Promise<VerbResult> {
  const broker = (await remote.get(`/brokers/${id}`)) as DescribedBroker;
  const { brokers } = (await remote.get('/balance')) as BalanceReport;
  const load: BrokerBalance | null = brokers.find((each) => each.id === id) ?? null;
  const { resources, state, counts } = broker;
  return {
    json: { broker, load },
    text: () =>
      factLines([
        ['broker', String(id)],
        ['address', broker.addr],
        ['rack', orDash(broker.rack)],
        ['status', broker.status],
        ['state', state],
        ['in', trafficText(counts?.messagesIn, counts?.messagesInPerSecond)],
        ['out', trafficText(counts?.messagesOut, counts?.messagesOutPerSecond)],
        ['epoch', String(broker.brokerEpoch)],
        ['registered', timeText(broker.registeredAt)],
        ['heartbeat', timeText(broker.lastHeartbeat)],
        ['replicas', String(load?.replicas ?? 0)],
        ['leaders', String(load?.leaders ?? 0)],
        ['disk', share(resources.diskUsedBytes, resources.diskTotalBytes)],
        ['memory', share(resources.memoryUsedBytes, resources.memoryTotalBytes)],
        ['cores', String(resources.cpuCores)],
      ]),
  };
}

function trafficText(messages: number | undefined, perSecond: number | undefined): string {
  return messages === undefined ? '-' : `${counted(messages, 'message')}, ${rateText(perSecond)}/s`;
}

function timeText(unixMs: number): string {
  return unixMs === 0 ? '-' : formatTime(unixMs);
}

function share(usedBytes: number, totalBytes: number): string {
  return totalBytes === 0 ? '-' : `${formatBytes(usedBytes)} of ${formatBytes(totalBytes)}`;
}

const LINK_COLUMNS: readonly Column<BrokerLinkStatus>[] = [
  { heading: 'LINK', text: ({ ends }) => ends.join('-') },
  {
    heading: 'STATE',
    text: ({ isCut }) => (isCut ? 'cut' : 'connected'),
    colour: ({ isCut }) => (isCut ? 'red' : 'green'),
  },
  { heading: 'DELAY', text: ({ delayMs }) => (delayMs === 0 ? '-' : formatDuration(delayMs)), align: 'right' },
];

function brokerLinkVerbs(ask: AskRemote): Command[] {
  const linkVerb = (name: string, description: string, [a, b] = ['<a>', '<b>']): Command =>
    verb(name, description)
      .addArgument(new Argument(a, 'broker at one end').argParser(parseId))
      .addArgument(new Argument(b, 'broker at the other').argParser(parseId));
  const change = (options: ParsedRemoteOptions, path: string, outcome: string, body?: object): void => {
    ask(options, async (remote) => {
      const link = (await remote.send('POST', `/broker-links/${path}`, body)) as BrokerLinkStatus;
      return done(link, `link of brokers ${link.ends.join('-')} ${outcome}`);
    });
  };
  return [
    readingVerb('links', 'list the links between brokers with their faults').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/broker-links')) as BrokerLinkStatus[], LINK_COLUMNS));
    }),
    linkVerb('cut', 'cut the link between two brokers; clients still reach both').action(
      (a: number, b: number, options: ParsedRemoteOptions) => change(options, `${a}/${b}/cut`, 'cut'),
    ),
    linkVerb('delay', 'delay the replication between two brokers')
      .addArgument(new Argument('<time>', 'such as 200ms').argParser(parseDuration))
      .action((a: number, b: number, ms: number, options: ParsedRemoteOptions) => {
        change(options, `${a}/${b}/delay`, 'delayed', { ms });
      }),
    linkVerb('heal', 'restore a link between brokers, or all of them', ['[a]', '[b]']).action(
      (a: number | undefined, b: number | undefined, options: ParsedRemoteOptions) => {
        if (a !== undefined && b !== undefined) change(options, `${a}/${b}/heal`, 'healed');
        else if (a !== undefined) throw usageError('Specify both ends of the link, for example: broker heal 1 2');
        else
          ask(options, async (remote) =>
            done(await remote.send('POST', '/broker-links/heal'), 'all links of brokers healed'),
          );
      },
    ),
  ];
}
