/** Reads the request of a client on a socket, and decides under which principal it is handled. */
import { readRequest } from '../../kafka/protocol/frames.js';
import { APIS } from '../apis/handlers.js';
import { oldestInKafka } from '../apis/shared/old-versions.js';
import type { Broker } from '../broker.js';
import { refusesLikeKafka } from '../findings.js';
import { ClientRefused } from './connection.js';
import type { ReceivedRequest } from './dispatch.js';

export interface Peer {
  readonly host: string;
  /** The user that has authenticated with SASL. */
  readonly user: string | null;
  /** The subject of its certificate. As in Kafka, it counts only on brokers without SASL. */
  readonly subject: string | null;
}

/** Throws `MalformedMessage` and `ClientRefused`. */
export function admit(broker: Broker, frame: Uint8Array, { host, user, subject }: Peer): ReceivedRequest {
  const request = readRequest(frame, APIS);
  const { api, header, message } = request;
  const checked = { broker, header };
  if (message !== null && header.version < oldestInKafka(api)) {
    const sent = `${api.name} in version ${header.version}`;
    const describe = (): string =>
      `It sends ${sent}. Apache Kafka 4 needs at least version ${oldestInKafka(api)}, and closes the connection.`;
    if (refusesLikeKafka(checked, 'old-version', describe)) throw new ClientRefused(`Kafka 4 has no ${sent}`, []);
  }
  const isNamedByCertificate =
    subject !== null &&
    (broker.options.authorization === null ||
      refusesLikeKafka(checked, 'certificate-principal', () => {
        return `It has a certificate, and is User:ANONYMOUS in ACLs. For Apache Kafka it is User:${subject}.`;
      }));
  return { ...request, client: { principal: `User:${user ?? (isNamedByCertificate ? subject : 'ANONYMOUS')}`, host } };
}
