/**
 * The events that `up` shows while a cluster runs: changes of leaders, nodes, links and health, and of brokers and
 * topics. `conclave watch` shows all events.
 */

import { ClusterError } from '../../index.ts';
import type { Cluster, MetadataStore, WatchedChange } from '../../index.ts';
import { isHandshake } from '../../base/text/handshakes.ts';
import { clusterText, eventLine, metadataTexts } from '../output/event-lines.ts';
import type { Screen } from '../output/screen.ts';

export interface ShownEvent {
  /** Unix ms. */
  at: number;
  kind: string;
  text: string;
}

/** Writes one plain line for each event until the signal is aborted. */
export async function writeEvents(
  source: Pick<Cluster, 'events'>,
  store: Pick<MetadataStore, 'watch'> | null,
  signal: AbortSignal,
  screen: Screen,
): Promise<void> {
  await followEvents(source, store, signal, ({ at, kind, text }) => {
    screen.write(`${eventLine(at, kind, text)}\n`);
  });
}

/** Reports events until the signal is aborted. `store`: null with a user's state machine. */
export async function followEvents(
  cluster: Pick<Cluster, 'events'>,
  store: Pick<MetadataStore, 'watch'> | null,
  signal: AbortSignal,
  onEvent: (event: ShownEvent) => void,
): Promise<void> {
  await Promise.all([followCluster(cluster, signal, onEvent), store && followMetadata(store, signal, onEvent)]);
}

async function followCluster(
  cluster: Pick<Cluster, 'events'>,
  signal: AbortSignal,
  onEvent: (event: ShownEvent) => void,
): Promise<void> {
  await untilAborted(signal, async () => {
    for await (const event of cluster.events({ signal })) {
      if (!isHandshake(event)) onEvent({ at: event.at, kind: event.kind, text: clusterText(event) });
    }
  });
}

async function followMetadata(
  store: Pick<MetadataStore, 'watch'>,
  signal: AbortSignal,
  onEvent: (event: ShownEvent) => void,
): Promise<void> {
  await untilAborted(signal, async () => {
    for await (const { index, events } of store.watch({ signal })) {
      for (const text of textsOf(index, events)) onEvent({ at: Date.now(), kind: 'metadata', text });
    }
  });
}

/** Leaves out single partitions, since a topic has many, and members of groups, since they change often. */
function textsOf(index: number, events: WatchedChange['events']): string[] {
  return metadataTexts(
    index,
    events.filter(({ kind }) => kind === 'topic' || kind === 'broker'),
  );
}

/** A reader that was too slow to receive every event continues with the current ones. */
async function untilAborted(signal: AbortSignal, follow: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    try {
      await follow();
      return;
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'SlowConsumer') throw error;
    }
  }
}
