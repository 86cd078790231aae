/** The status, metrics and events of a process on etcd, whether it runs the metadata or a user's state machine. */
import type { EngineHandle } from '../cluster/engine-handle.ts';
import { EventFeed } from '../cluster/events.ts';
import { HealthMonitor } from '../cluster/health-monitor.ts';
import type { MetadataHealth } from '../metadata/queries/health.ts';
import { readFlag, readOptions, readSignal } from '../consensus/client/options.ts';
import type { EtcdHost } from './etcd-host.ts';
import { checkStore, type EtcdStatus } from './etcd-status.ts';

export type EtcdHandle = EngineHandle<EtcdStatus>;

/** `metadataHealth`: absent for a user's state machine. The status is polled only while the events have a reader. */
export function createEtcdHandle(host: EtcdHost, metadataHealth?: () => Promise<MetadataHealth | null>): EtcdHandle {
  const events: EventFeed = new EventFeed(() => monitor.wake());
  // The status rejects once the host has ended, which `ended` reports.
  const monitor = new HealthMonitor(events, () => status().catch(() => undefined));
  /** The end of the log at the last event about the controller. */
  let publishedIndex = 0;

  async function status(): Promise<EtcdStatus> {
    const publishHealth = monitor.begin();
    const [report, timers, metadata = null] = await Promise.all([
      host.report(),
      host.timers.status(true),
      metadataHealth?.(),
    ]);
    const checked = { ...checkStore(report, metadata), ...timers };
    publishController(checked);
    publishHealth(checked);
    return checked;
  }

  function publishController({ controller, writer, head: { index, term } }: EtcdStatus): void {
    // A newer event has overtaken this one.
    if (index < publishedIndex) return;
    publishedIndex = index;
    const details = { writer: controller, here: controller === writer, term };
    events.emitState('controller', `${term} ${controller ?? ''}`, details);
  }

  host.router.event.on('leadership', () => monitor.wake());
  void host.ended.then(() => {
    monitor.close();
    events.close();
  });
  return {
    ended: host.ended,
    status,
    async metrics(options) {
      const withMetadata =
        metadataHealth !== undefined && readFlag(readOptions(options, ['metadata']), 'metadata', true);
      const timers = await host.timers.metrics(false);
      return { ...(await host.metrics()), ...timers, metadata: withMetadata ? await metadataHealth() : null };
    },
    events: (options) => events.subscribe(readSignal(readOptions(options)['signal']) ?? null),
    [Symbol.asyncDispose]: () => host.close(),
  };
}
