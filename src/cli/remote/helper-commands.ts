/** The commands for tests that concern the whole cluster: `age`, `clients`, `findings`, `request` and `transaction`. */
import type { Command } from 'commander';
import type { ClientError, ClientInfo, ClientRequest, Finding } from '../../index.ts';
import { remark } from '../errors.ts';
import { formatTime, listing, orDash, type Column } from '../output/tables.ts';
import { done, rowsOf, sections, type VerbResult } from './verb-result.ts';
import { disturbanceVerbs } from './disturb-commands.ts';
import { isolationCommands } from './isolation-commands.ts';
import { segment } from './remote.ts';
import { noun, readingVerb, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.ts';
import { parseAge } from '../options.ts';

const EXAMPLES = [
  'request record                           begin a new record',
  'request list --api Produce -o json',
  'request disturb --api Produce --error NOT_ENOUGH_REPLICAS --count 2',
  'request disturb --api Fetch --delay 2s --count all',
  'request disturb --api Produce --client-id billing --after-effect --disconnect',
  'request wait 1                           until disturbance 1 has hit a request',
  'request heal                             end all disturbances',
];

const FORGOTTEN =
  'the record has reached its limit, and lacks older requests; begin a new one: conclave request record';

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
  { heading: 'RESULT', text: ({ closed, error }) => (closed ? 'closed' : (error ?? '-')) },
  { heading: 'REQUEST', text: ({ request }) => JSON.stringify(request), wide: true },
];

export function helperCommands(ask: AskRemote): Command[] {
  const findings = readingVerb(
    'findings',
    'list what clients did that Apache Kafka would refuse, and the advice',
  ).action((options: ParsedRemoteOptions) => {
    ask(options, async (remote) => rowsOf((await remote.get('/findings')) as Finding[], FINDING_COLUMNS));
  });
  const request = noun('request', 'record, refuse and delay the requests of Kafka clients', EXAMPLES);
  for (const command of [...recordVerbs(ask), ...disturbanceVerbs(ask)]) request.addCommand(command);
  return [transactionCommands(ask), request, clientsCommand(ask), findings, ...isolationCommands(ask), ageCommand(ask)];
}

function ageCommand(ask: AskRemote): Command {
  return verb('age', 'make messages, offsets, transactions and logins older, and clean up')
    .argument('<time>', 'such as 90s, 12h or 8d', parseAge)
    .action((ms: number, options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        await remote.send('POST', '/age', { ms });
        return done({ agedMs: ms }, `cluster aged by ${ms} ms`);
      });
    });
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
    readingVerb('list', 'list the recorded requests; -o json has their fields and answers')
      .option('--api <name>', "only those with Kafka's name, such as Produce")
      .action((options: ParsedRemoteOptions & { api?: string }) => {
        const query = options.api === undefined ? '' : `?api=${encodeURIComponent(options.api)}`;
        ask(options, async (remote, _, takeOver) => {
          const requests = await remote.get(`/requests${query}`, (headers) => {
            if ('conclave-forgotten' in headers) remark(takeOver().stderr, FORGOTTEN);
          });
          return rowsOf(requests as ClientRequest[], REQUEST_COLUMNS);
        });
      }),
    verb('stop', 'end the record, and forget it').action(change('DELETE', 'requests are no longer recorded')),
  ];
}

function transactionCommands(ask: AskRemote): Command {
  return noun('transaction', 'let a transaction time out', ['transaction expire billing-1']).addCommand(
    verb('expire <id>', 'abort the open transaction of a transactional id, and fence its producer').action(
      (transactionalId: string, options: ParsedRemoteOptions) => {
        const path = `/transactions/${segment(transactionalId)}/expire`;
        ask(options, async (remote) => {
          await remote.send('POST', path);
          return done({ transactionalId }, `the transaction of ${transactionalId} has expired`);
        });
      },
    ),
  );
}

const CLIENT_COLUMNS: readonly Column<ClientInfo>[] = [
  { heading: 'CLIENT', text: ({ clientId }) => orDash(clientId ?? '') },
  { heading: 'HOST', text: ({ host }) => orDash(host) },
  { heading: 'SOFTWARE', text: ({ software }) => (software === null ? '-' : `${software.name} ${software.version}`) },
  { heading: 'PRINCIPAL', text: ({ principal }) => principal ?? '-', wide: true },
  { heading: 'LISTENER', text: ({ listener }) => listener, wide: true },
  { heading: 'SINCE', text: ({ connectedAt }) => formatTime(connectedAt), wide: true },
  {
    heading: 'CONNECTIONS',
    text: ({ leftAt, connections }) =>
      leftAt === null ? connections.reduce((sum, { count }) => sum + count, 0) : 'left',
    align: 'right',
  },
  { heading: 'WRITES', text: ({ writes }) => orDash(writes.join(',')) },
  { heading: 'READS', text: ({ reads }) => orDash(reads.join(',')) },
  { heading: 'GROUPS', text: ({ groups }) => orDash(groups.join(',')) },
];

const ERROR_COLUMNS: readonly Column<ClientError & Pick<ClientInfo, 'clientId'>>[] = [
  { heading: 'TIME', text: ({ at }) => formatTime(at) },
  { heading: 'CLIENT', text: ({ clientId }) => orDash(clientId ?? '') },
  { heading: 'COUNT', text: ({ count }) => count, align: 'right' },
  { heading: 'API', text: ({ api }) => api ?? '-' },
  { heading: 'ERROR', text: ({ error }) => error ?? 'connection closed' },
  { heading: 'DETAILS', text: (error) => orDash(detailsOf(error)) },
];

function clientsCommand(ask: AskRemote): Command {
  return readingVerb('clients', 'list the Kafka clients and their recent errors').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => answerOf((await remote.get('/clients')) as ClientInfo[]));
    },
  );
}

function answerOf(clients: readonly ClientInfo[]): VerbResult {
  const errors = clients.flatMap(({ clientId, errors: own }) => own.map((error) => ({ ...error, clientId })));
  errors.sort((one, other) => other.at - one.at);
  return {
    json: clients,
    text: (style) =>
      sections(
        listing(CLIENT_COLUMNS, clients, style),
        errors.length === 0 ? '' : listing(ERROR_COLUMNS, errors, style),
      ),
  };
}

function detailsOf({ topic, partition, group, message }: ClientError): string {
  const subjects = Object.entries({ topic, partition, group }).filter(([, value]) => value !== null);
  return [...subjects.map((subject) => subject.join(' ')), ...(message === null ? [] : [message])].join(', ');
}
