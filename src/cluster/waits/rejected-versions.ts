/** Adds to a wait's timeout the request versions that the brokers have rejected. Such a client gets no further. */
import type { ClientError } from '../../broker/clients/client-info.js';
import { ClusterError } from '../../errors/errors.js';
import { deadlineIn, endsBy } from '../../store/waiting.js';
import { printable } from '../../text/printable.js';
import { asSentence } from '../../text/words.js';
import type { BrokerSet } from '../hosts/broker-set.js';
import { refusalTexts } from '../report/words.js';

/** A wait must end soon after its deadline, even if a broker does not respond. */
const LIMIT_MS = 500;
const MAX_NAMED = 2;

/** Always rejects, with `error` or with a longer form of it. */
export async function nameRejectedVersions(brokers: BrokerSet, error: unknown): Promise<never> {
  if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
  const clients = await endsBy(brokers.clients(), deadlineIn(LIMIT_MS, null, 'clients')).catch(() => []);
  const sentences = clients
    .flatMap((client) => refusalTexts(client, client.errors.filter(isRejectedVersion)))
    .map(printable)
    .filter((text) => !error.message.includes(text.slice(text.lastIndexOf(': ') + 1)))
    .map(asSentence);
  if (sentences.length === 0) throw error;
  throw new ClusterError('Timeout', [error.message, ...sentences.slice(0, MAX_NAMED)].join(' '));
}

function isRejectedVersion({ kind, error, message }: ClientError): boolean {
  return error === 'UNSUPPORTED_VERSION' || (kind === 'closed' && /\bversion -?\d/.test(message ?? ''));
}
