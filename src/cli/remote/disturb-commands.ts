/** The verbs of `conclave request` and `conclave schema` that begin, await, list and end faults. */

import { Argument, Option, type Command } from 'commander';
import type { RegistryFault, RequestFault } from '../../index.ts';
import { done, rowsOf } from './verb-result.ts';
import { usageError } from '../errors.ts';
import { parseDuration, parseId } from '../options.ts';
import { formatDuration, type Column } from '../output/tables.ts';
import { readingVerb, parseWholeNumber, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';

/** The limit if `--timeout` is not given. */
const WAIT_MS = 60_000;
/** The fields of a fault that have a flag of the same name. */
const PASSED = [
  'broker',
  'clientId',
  'group',
  'transactionalId',
  'topic',
  'partition',
  'offset',
  'disconnect',
  'afterEffect',
  'endFetchAt',
  'count',
] as const;
/** The fields of a fault that have no column of their own. */
const OTHERS = [
  'clientId',
  'group',
  'transactionalId',
  'offset',
  'disconnect',
  'afterEffect',
  'endFetchAt',
  'durationMs',
] as const;

type Count = number | 'all';
type Disturbance = Omit<RequestFault, 'count'> & { id: number; left: Count };

interface DisturbOptions extends ParsedRemoteOptions, Omit<RequestFault, 'api' | 'error' | 'count'> {
  api?: string;
  error?: string;
  delay?: number;
  duration?: number;
  count?: Count;
}

const COLUMNS: readonly Column<Disturbance>[] = [
  { heading: 'ID', text: ({ id }) => id },
  { heading: 'API', text: ({ api = '-' }) => [api].flat().join(',') },
  { heading: 'BROKER', text: ({ broker }) => broker ?? '-', align: 'right' },
  { heading: 'TOPIC', text: ({ topic }) => topic ?? '-' },
  { heading: 'PARTITION', text: ({ partition }) => partition ?? '-', align: 'right' },
  { heading: 'ERROR', text: ({ error }) => error ?? '-' },
  { heading: 'DELAY', text: ({ delayMs }) => (delayMs === undefined ? '-' : formatDuration(delayMs)), align: 'right' },
  { heading: 'LEFT', text: ({ left }) => left, align: 'right' },
  {
    heading: 'OTHER',
    text: (fault) =>
      OTHERS.flatMap((name) => (fault[name] === undefined ? [] : `${name}=${String(fault[name])}`)).join(' ') || '-',
  },
];

export function disturbanceVerbs(ask: AskRemote): Command[] {
  return [
    disturbVerb(ask),
    verb('wait', 'wait until a disturbance has hit a request; -o json has its fields')
      .addArgument(new Argument('<id>', 'number of a disturbance').argParser(parseWholeNumber))
      .option('--answered', 'also wait until that request is answered, or its connection is closed')
      .action((id: number, options: ParsedRemoteOptions & { answered?: true }) => {
        ask({ timeout: WAIT_MS, ...options }, async (remote) => {
          const sent = remote.send('POST', `/disturbances/${id}/wait`, { answered: options.answered });
          const hit = (await sent) as { api: string; broker: number };
          return done(hit, `disturbance ${id} has hit ${hit.api} at broker ${hit.broker}`);
        });
      }),
    readingVerb('disturbances', 'list the disturbances that have not ended').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/disturbances')) as Disturbance[], COLUMNS));
    }),
    healVerb(ask, '/disturbances'),
  ];
}

export function registryDisturbanceVerbs(ask: AskRemote): Command[] {
  const disturb = verb('disturb', 'refuse or delay the next requests to the registry, or close their connections')
    .addOption(new Option('--status <status>', 'from 400 to 599').argParser(parseWholeNumber))
    .addOption(delayOption())
    .addOption(disconnectOption().conflicts('status'))
    .addOption(countOption())
    .addOption(durationOption())
    .option('--method <method>', 'only requests with this method, such as GET')
    .option('--path <path>', "only requests for this path, such as '/schemas/ids/*'")
    .action((options: DisturbOptions & Pick<RegistryFault, 'status' | 'method' | 'path'>) => {
      const { status, delay: delayMs, disconnect, count, duration: durationMs, method, path } = options;
      if ((status ?? delayMs ?? disconnect) === undefined)
        throw usageError('Specify --status, --delay or --disconnect.');
      begin(ask, options, '/registry-disturbances', { status, delayMs, disconnect, count, durationMs, method, path });
    });
  return [disturb, healVerb(ask, '/registry-disturbances')];
}

const delayOption = (): Option => new Option('--delay <time>', 'such as 500ms').argParser(parseDuration);
const disconnectOption = (): Option => new Option('--disconnect', 'close the connection instead of answering');
const countOption = (): Option =>
  new Option('--count <count>', 'how many requests, or all (default: 1)').argParser(parseCount);
const durationOption = (): Option =>
  new Option('--duration <time>', 'all requests for this long after the first').argParser(parseDuration);

function begin(ask: AskRemote, options: ParsedRemoteOptions, path: string, fault: object): void {
  ask(options, async (remote) => {
    const begun = (await remote.send('POST', path, fault)) as Disturbance;
    return done(begun, `disturbance ${begun.id} begun`);
  });
}

function healVerb(ask: AskRemote, path: string): Command {
  return verb('heal', 'end a disturbance, or all of them')
    .addArgument(new Argument('[id]', 'number of a disturbance').argParser(parseWholeNumber))
    .action((id: number | undefined, options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        await remote.send('DELETE', id === undefined ? path : `${path}/${id}`);
        return done({ ended: id ?? 'all' }, id === undefined ? 'all disturbances ended' : `disturbance ${id} ended`);
      });
    });
}

function disturbVerb(ask: AskRemote): Command {
  const whole = (flags: string, description: string): Option =>
    new Option(flags, description).argParser(parseWholeNumber);
  return verb('disturb', 'refuse or delay the next requests, or close their connections')
    .option('--error <name>', "Kafka's name or number, such as NOT_ENOUGH_REPLICAS")
    .addOption(delayOption())
    .addOption(disconnectOption().conflicts('error'))
    .addOption(whole('--end-fetch-at <offset>', 'deliver only earlier messages').conflicts(['error', 'disconnect']))
    .option('--after-effect', 'let the request take effect first')
    .option('--no-after-effect', 'not even for errors that mean that it was written')
    .addOption(countOption())
    .addOption(durationOption())
    .option('--api <names>', "only requests with Kafka's names, such as Produce,Fetch")
    .addOption(new Option('--broker <id>', 'only requests to this broker').argParser(parseId))
    .option('--client-id <id>', 'only requests of this client')
    .option('--group <id>', 'only requests for this group')
    .option('--transactional-id <id>', 'only requests with this transactional id')
    .option('--topic <name>', 'only requests for this topic')
    .addOption(whole('--partition <number>', 'only requests for this partition'))
    .addOption(whole('--offset <offset>', 'only writes, fetches and commits from this offset on'))
    .action((options: DisturbOptions) => begin(ask, options, '/disturbances', faultOf(options)));
}

function faultOf(options: DisturbOptions): object {
  const { api, error, delay: delayMs, duration: durationMs, disconnect, endFetchAt } = options;
  if ([error, delayMs, disconnect, endFetchAt].every((action) => action === undefined)) {
    throw usageError('Specify --error, --delay, --disconnect or --end-fetch-at.');
  }
  return {
    api: api?.includes(',') === true ? api.split(',') : api,
    error: /^-?\d+$/.test(error ?? '') ? Number(error) : error,
    delayMs,
    durationMs,
    ...Object.fromEntries(PASSED.map((name) => [name, options[name]])),
  };
}

export function parseCount(text: string): Count {
  return text === 'all' ? text : parseWholeNumber(text);
}
