/** What a `ServedConnection` needs, without a thread or a socket. */
import type { Broker } from '../../../../src/kafka/broker/broker.ts';
import { DisturbedClients } from '../../../../src/kafka/broker/faults/disturbance.ts';
import { ExceptionGuard } from '../../../../src/kafka/broker/connection/exception-guard.ts';
import type { ServerContext, Transport } from '../../../../src/kafka/broker/connection/served-connection.ts';

export function servingOf(
  broker: Broker,
  observers: ServerContext['observers'],
  report: (error: unknown) => void,
): ServerContext & { faults: DisturbedClients } {
  return {
    broker,
    observers,
    flushSoon: () => undefined,
    resets: 0,
    connections: 0,
    guard: new ExceptionGuard(report),
    faults: new DisturbedClients(broker, () => undefined),
  };
}

export function transportOf(note: (event: string) => void, idleTimers = new Map<number, () => void>()): Transport {
  return {
    host: 'client',
    listenerInfo: { listener: 'MAIN', localHost: 'broker' },
    certificate: null,
    isClosed: () => false,
    pause: () => undefined,
    resume: () => undefined,
    logClosed: () => undefined,
    send(chunks, taken) {
      if (chunks.length > 0) note('sent');
      taken();
    },
    later: (run, work) => run(work),
    whenIdle: (idleMs, work) => idleTimers.set(idleMs, work),
    end: (lastResponse) => note(lastResponse.length > 0 ? 'ended with a response' : 'ended'),
  };
}
