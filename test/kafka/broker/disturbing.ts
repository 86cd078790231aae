/** Sends requests to a broker without threads through its faults. */
import { dispatch, type Respond } from '../../../src/kafka/broker/connection/dispatch.ts';
import { DisturbedClients } from '../../../src/kafka/broker/faults/disturbance.ts';
import type { Broker } from '../../../src/kafka/broker/broker.ts';
import type { RequestFault } from '../../../src/cluster/kafka/faults/disturbed-requests.ts';
import { readFault } from '../../../src/cluster/kafka/faults/request-faults.ts';
import type { Request } from '../../../src/kafka/protocol/frames.ts';

export function createDisturbing(broker: Broker) {
  const clients = new DisturbedClients(broker, () => undefined);
  const connection = {
    id: 'only',
    listenerInfo: { listener: 'PLAINTEXT', localHost: '' },
    isClosed: false,
    close: () => undefined,
  };
  return {
    async disturb(fault: RequestFault): Promise<void> {
      clients.disturb([{ ...(await readFault(fault)).disturbance, id: 1 }], false);
    },
    send(request: Request, respond: Respond): void {
      clients.receive(request, connection, (...call) => dispatch(broker, ...call), respond);
    },
  };
}
