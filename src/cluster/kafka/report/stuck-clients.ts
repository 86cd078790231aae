/** Adds to a wait's timeout why a client gets no further: a rejected request version, or a lost coordinator. */
import type { RecordedError } from '../../../kafka/broker/clients/client-info.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import { deadlineIn, endsBy } from '../../../consensus/client/waiting.ts';
import { printable } from '../../../base/text/printable.ts';
import { asSentence } from '../../../base/text/words.ts';
import type { BrokerSet } from '../hosts/broker-set.ts';
import type { IsolationState } from '../isolation/isolation-state.ts';
import { refusalTexts } from './words.ts';
import { LOOKUP_TIMEOUT_MS } from '../../../kafka/broker/wait-durations.ts';
import { quotedRefusals } from './test-reports.ts';

const MAX_NAMED = 2;

/** Always rejects, with `error` or with a longer form of it. */
export async function nameStuckClients(brokers: BrokerSet, state: IsolationState, error: unknown): Promise<never> {
  if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
  const clients = await endsBy(brokers.clients(), deadlineIn(LOOKUP_TIMEOUT_MS, null, 'clients')).catch(() => []);
  const quoted = quotedRefusals.get(error);
  const isNew = (refusal: RecordedError): boolean =>
    !(['api', 'error', 'message'] as const).every((field) => refusal[field] === quoted?.[field]);
  const sentences = clients
    .flatMap((client) => refusalTexts(client, client.errors.filter(isRejectedVersion).filter(isNew)))
    .map(printable)
    .map(asSentence);
  sentences.push(...explainLostCoordinator(brokers, state));
  if (sentences.length === 0) throw error;
  throw new ClusterError('Timeout', [error.message, ...sentences.slice(0, MAX_NAMED)].join(' '));
}

/** kafkajs retries at its dead coordinator, and then joins as a new member, which waits for the old one's session. */
function explainLostCoordinator(brokers: BrokerSet, { known, lastClear }: IsolationState): string[] {
  const uses = brokers.clientUses();
  const stopped = brokers.ids.find((id) => uses.lastStopOf(id) > lastClear.endedAt);
  const isRebalancing = known.groups.values().some(({ group }) => group.state === 'PreparingRebalance');
  if (stopped === undefined || (!isRebalancing && uses.cutOffGroups().length === 0)) return [];
  return [
    `Broker ${stopped} has stopped during this test. If a kafkajs consumer loses its group coordinator, it stalls ` +
      'until its sessionTimeout has passed, by default 30 seconds, as on Apache Kafka.',
  ];
}

function isRejectedVersion({ error, isVersionRejected }: RecordedError): boolean {
  return error === 'UNSUPPORTED_VERSION' || isVersionRejected === true;
}
