/** `conclave clients`: the Kafka clients of a running cluster, and below them their recent errors. */

import type { Command } from 'commander';
import type { ClientError, ClientInfo } from '../../index.js';
import { sections, type Answer } from './answer.js';
import { formatTime, listing, orDash, type Column } from '../output/tables.js';
import { readingVerb, type AskRemote, type ParsedRemoteOptions } from './verbs.js';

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

export function clientsCommand(ask: AskRemote): Command {
  return readingVerb('clients', 'list the Kafka clients and their recent errors').action(
    (options: ParsedRemoteOptions) => {
      ask(options, async (remote) => answerOf((await remote.get('/clients')) as ClientInfo[]));
    },
  );
}

function answerOf(clients: readonly ClientInfo[]): Answer {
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
