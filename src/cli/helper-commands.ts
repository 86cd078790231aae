/** The commands for tests that concern the whole cluster: `reset`, `findings` and `request`. */

import { Argument, Option, type Command } from 'commander';
import type { ClientRequest, Finding, RequestFault } from '../index.js';
import { done, rowsOf } from './answer.js';
import { usageError } from './errors.js';
import { parseDuration, parseId } from './options.js';
import { formatDuration, orDash, type Column } from './tables.js';
import { lookingVerb, noun, parseWholeNumber, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

const EXAMPLES = [
  'request record                           begin a new record',
  'request list --api Produce -o json',
  'request disturb --api Produce --error NOT_ENOUGH_REPLICAS --count 2',
  'request disturb --api Fetch --delay 2s --count all',
  'request heal                             end all disturbances',
];

type Count = number | 'all';
type Disturbance = Omit<RequestFault, 'count'> & { id: number; left: Count };

interface DisturbOptions extends ParsedRemoteOptions, Pick<RequestFault, 'api' | 'broker' | 'topic' | 'partition'> {
  error?: string;
  delay?: number;
  count?: Count;
}

const FINDING_COLUMNS: readonly Column<Finding>[] = [
  { heading: 'RULE', text: ({ rule }) => rule },
  { heading: 'CLIENT', text: ({ clientId }) => orDash(clientId ?? '') },
  { heading: 'MESSAGE', text: ({ message }) => message },
];

const REQUEST_COLUMNS: readonly Column<ClientRequest>[] = [
  { heading: 'TIME', text: ({ at }) => new Date(at).toISOString() },
  { heading: 'BROKER', text: ({ broker }) => broker, align: 'right' },
  { heading: 'API', text: ({ api }) => api },
  { heading: 'VERSION', text: ({ version }) => version, align: 'right' },
  { heading: 'CLIENT', text: ({ clientId }) => orDash(clientId ?? '') },
  { heading: 'REQUEST', text: ({ request }) => JSON.stringify(request), wide: true },
];

const DISTURBANCE_COLUMNS: readonly Column<Disturbance>[] = [
  { heading: 'ID', text: ({ id }) => id },
  { heading: 'API', text: ({ api = '-' }) => [api].flat().join(',') },
  { heading: 'BROKER', text: ({ broker }) => broker ?? '-', align: 'right' },
  { heading: 'TOPIC', text: ({ topic }) => topic ?? '-' },
  { heading: 'PARTITION', text: ({ partition }) => partition ?? '-', align: 'right' },
  { heading: 'ERROR', text: ({ error }) => error ?? '-' },
  { heading: 'DELAY', text: ({ delayMs }) => (delayMs === undefined ? '-' : formatDuration(delayMs)), align: 'right' },
  { heading: 'LEFT', text: ({ left }) => left, align: 'right' },
];

export function helperCommands(ask: AskRemote): Command[] {
  const reset = verb('reset', 'between tests: delete all topics and groups, and end all faults').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        await remote.send('POST', '/reset');
        return done({ reset: true }, 'cluster reset');
      });
    },
  );
  const findings = lookingVerb('findings', 'list what clients did that Apache Kafka would refuse').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/findings')) as Finding[], FINDING_COLUMNS));
    },
  );
  const request = noun('request', 'record, refuse and delay the requests of Kafka clients', EXAMPLES);
  for (const command of [...recordVerbs(ask), ...disturbanceVerbs(ask)]) request.addCommand(command);
  return [request, findings, reset];
}

function recordVerbs(ask: AskRemote): Command[] {
  const change = (method: 'POST' | 'DELETE', line: string) => (options: ParsedRemoteOptions) => {
    ask(options, async (remote) => {
      await remote.send(method, '/requests');
      return done({ recording: method === 'POST' }, line);
    });
  };
  return [
    verb('record', 'begin a new record of requests').action(change('POST', 'requests are being recorded')),
    lookingVerb('list', 'list the recorded requests; -o json has their fields and answers')
      .option('--api <name>', "only those with Kafka's name, such as Produce")
      .action((options: ParsedRemoteOptions & { api?: string }) => {
        const query = options.api === undefined ? '' : `?api=${encodeURIComponent(options.api)}`;
        ask(options, async (remote) =>
          rowsOf((await remote.get(`/requests${query}`)) as ClientRequest[], REQUEST_COLUMNS),
        );
      }),
    verb('stop', 'end the record, and forget it').action(change('DELETE', 'requests are no longer recorded')),
  ];
}

function disturbanceVerbs(ask: AskRemote): Command[] {
  return [
    verb('disturb', 'answer the next requests with an error, or late')
      .option('--error <name>', "Kafka's name or number, such as NOT_ENOUGH_REPLICAS")
      .addOption(new Option('--delay <time>', 'such as 500ms').argParser(parseDuration))
      .addOption(new Option('--count <count>', 'how many requests, or all (default: 1)').argParser(parseCount))
      .option('--api <name>', "only requests with Kafka's name, such as Produce")
      .addOption(new Option('--broker <id>', 'only requests to this broker').argParser(parseId))
      .option('--topic <name>', 'only requests for this topic')
      .addOption(new Option('--partition <number>', 'only requests for this partition').argParser(parseWholeNumber))
      .action((options: DisturbOptions) => {
        const { api, broker, topic, partition, error: name, delay: delayMs, count } = options;
        if (name === undefined && delayMs === undefined) throw usageError('give --error or --delay');
        const error = /^-?\d+$/.test(name ?? '') ? Number(name) : name;
        ask(options, async (remote) => {
          const fault = { api, broker, topic, partition, error, delayMs, count };
          const begun = (await remote.send('POST', '/disturbances', fault)) as Disturbance;
          return done(begun, `disturbance ${begun.id} begun`);
        });
      }),
    lookingVerb('disturbances', 'list the disturbances that have not ended').action((options: ParsedRemoteOptions) => {
      ask(options, async (remote) => rowsOf((await remote.get('/disturbances')) as Disturbance[], DISTURBANCE_COLUMNS));
    }),
    verb('heal', 'end a disturbance, or all of them')
      .addArgument(new Argument('[id]', 'number of a disturbance').argParser(parseWholeNumber))
      .action((id: number | undefined, options: ParsedRemoteOptions) => {
        ask(options, async (remote) => {
          await remote.send('DELETE', id === undefined ? '/disturbances' : `/disturbances/${id}`);
          return done({ ended: id ?? 'all' }, id === undefined ? 'all disturbances ended' : `disturbance ${id} ended`);
        });
      }),
  ];
}

function parseCount(text: string): Count {
  return text === 'all' ? text : parseWholeNumber(text);
}
