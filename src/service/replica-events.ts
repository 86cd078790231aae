/** The events of a state machine on etcd: changes of its health, and of the process that leads. */
import { EventFeed } from '../cluster/events.js';
import { HealthMonitor } from '../cluster/health-monitor.js';
import type { Cluster, ConnectedStateMachine } from '../index.js';

/** The status is polled only while there are listeners. The events end with the replica. */
export function eventsOf(replica: ConnectedStateMachine): Pick<Cluster, 'events'> {
  const feed: EventFeed = new EventFeed(() => monitor.wake());
  const monitor: HealthMonitor = new HealthMonitor(feed, async () => {
    const publish = monitor.begin();
    const status = await replica.status().catch(() => null);
    if (status === null) return;
    const { controller, writer, head } = status;
    const details = { writer: controller, here: controller === writer, term: head.term };
    feed.emitState('controller', `${head.term} ${controller ?? ''}`, details);
    publish(status);
  });
  const ended = new AbortController();
  void replica.ended.then(() => {
    monitor.close();
    ended.abort();
  });
  return { events: ({ signal = ended.signal } = {}) => feed.subscribe(AbortSignal.any([signal, ended.signal])) };
}
