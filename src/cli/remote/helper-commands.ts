/** The commands for tests that concern the whole cluster: `reset`, `clients`, `findings`, `request` and `transaction`. */

import type { Command } from 'commander';
import type { ClientRequest, Finding } from '../../index.js';
import { done, rowsOf } from './answer.js';
import { clientsCommand } from './clients-command.js';
import { disturbanceVerbs } from './disturb-commands.js';
import { segment } from './remote.js';
import { orDash, type Column } from '../output/tables.js';
import { readingVerb, noun, verb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

const EXAMPLES = [
  'request record                           begin a new record',
  'request list --api Produce -o json',
  'request disturb --api Produce --error NOT_ENOUGH_REPLICAS --count 2',
  'request disturb --api Fetch --delay 2s --count all',
  'request disturb --api Produce --client-id billing --after-effect --disconnect',
  'request wait 1                           until disturbance 1 has hit a request',
  'request heal                             end all disturbances',
];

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
  const reset = verb('reset', 'between tests: delete all topics and groups, and end all faults').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => {
        await remote.send('POST', '/reset');
        return done({ reset: true }, 'cluster reset');
      });
    },
  );
  const findings = readingVerb(
    'findings',
    'list what clients did that Apache Kafka would refuse, and the advice',
  ).action((options: ParsedRemoteOptions) => {
    ask(options, async (remote) => rowsOf((await remote.get('/findings')) as Finding[], FINDING_COLUMNS));
  });
  const request = noun('request', 'record, refuse and delay the requests of Kafka clients', EXAMPLES);
  for (const command of [...recordVerbs(ask), ...disturbanceVerbs(ask)]) request.addCommand(command);
  return [transactionCommands(ask), request, clientsCommand(ask), findings, reset];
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
        ask(options, async (remote) =>
          rowsOf((await remote.get(`/requests${query}`)) as ClientRequest[], REQUEST_COLUMNS),
        );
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
