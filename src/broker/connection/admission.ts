/** Reads the request of a client on a socket, and decides under which principal it is handled. */
import { readRequest } from '../../kafka/protocol/frames.js';
import { APIS } from '../apis/handlers.js';
import type { RequestContext } from '../apis/shared/handler.js';
import { oldestInKafka } from '../apis/shared/old-versions.js';
import type { Broker } from '../broker.js';
import { refusesLikeKafka } from '../findings.js';
import { ClientRefused } from './connection.js';
import { listIn, type ReceivedRequest, type Values } from './dispatch.js';
import type { Connection } from './observer.js';

/** Throws `MalformedMessage` and `ClientRefused`. */
export function admit(broker: Broker, frame: Uint8Array, connection: Connection): ReceivedRequest {
  const { host, entrance, session, subject } = connection;
  const { api, header, message } = readRequest(frame, APIS);
  const checked = { broker, header };
  if (message !== null && header.version < oldestInKafka(api)) {
    const sent = `${api.name} in version ${header.version}`;
    const describe = (): string =>
      `sent ${sent}; Apache Kafka needs at least version ${oldestInKafka(api)}, and closes the connection`;
    if (refusesLikeKafka(checked, 'old-version', describe)) throw new ClientRefused(`Kafka 4 has no ${sent}`, []);
  }
  if (api.name.endsWith('Acls') && hasUnknownCode(message as Values)) {
    const describe = (): string => `sent ${api.name} with the code UNKNOWN; Apache Kafka closes the connection`;
    if (refusesLikeKafka(checked, 'unknown-acl-code', describe))
      throw new ClientRefused('an ACL has an unknown code', []);
  }
  const client = { principal: `User:${session?.user ?? nameOf(checked, subject)}`, host, entrance };
  return {
    api,
    header,
    client,
    message: session?.user === null ? withoutExpectation(message as Values | null) : message,
  };
}

function nameOf(checked: Pick<RequestContext, 'broker' | 'header'>, subject: string | null): string {
  if (subject === null) return 'ANONYMOUS';
  const describe = (): string =>
    `has a certificate, but is User:ANONYMOUS in ACLs; in Apache Kafka it is User:${subject}`;
  const { authorization } = checked.broker.options;
  const counts =
    authorization === null ||
    authorization.namesSubjects === true ||
    refusesLikeKafka(checked, 'certificate-principal', describe);
  return counts ? subject : 'ANONYMOUS';
}

/** Before a login, Kafka does not compare the cluster and the broker that ApiVersions names with its own. */
function withoutExpectation(message: Values | null): Values | null {
  const namesBoth = typeof message?.['clusterId'] === 'string' && message['nodeId'] !== -1;
  return namesBoth ? { ...message, clusterId: null, nodeId: -1 } : message;
}

/** All numbers of these requests are codes, and 0 stands for UNKNOWN. */
function hasUnknownCode(message: Values): boolean {
  const entries = [message, ...listIn(message, 'creations'), ...listIn(message, 'filters')];
  return entries.some((entry) => Object.values(entry).includes(0));
}
