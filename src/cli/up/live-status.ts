/**
 * Shows the cluster while it runs: in the foreground of a terminal as a full screen, and otherwise as one plain line
 * for each event. It only reads, and the cluster does not depend on it.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster, MetadataStore } from '../../index.ts';
import { faultsBesideHealth } from '../../cluster/kafka/faults/faults-in-force.ts';
import { withPartitionAsOne } from '../../service/results/network-partition.ts';
import { clusterLine, eventLine } from '../output/event-lines.ts';
import { followEvents, writeEvents, type ShownEvent } from './live-events.ts';
import { programIn, screenLines, type LiveEvent, type LiveState } from './live-screen.ts';
import { openFullScreen } from '../output/painters.ts';
import { problemsOf } from '../output/problems.ts';
import { canRedraw, type Colours, type Screen } from '../output/screen.ts';

/** The screen is drawn at most four times a second, and half as often if nothing changes. */
const FRAME_MS = 250;
const KEPT_EVENTS = 200;
const GROUPS_TIMEOUT_MS = 1_000;

export interface ShownCluster {
  cluster: Cluster;
  store: MetadataStore;
  url: string;
}

interface KeptEvent extends LiveEvent {
  isHealth: boolean;
}

/** Shows the cluster until the signal is aborted or the cluster has ended. */
export async function showUntil(
  signal: AbortSignal,
  shown: ShownCluster,
  screen: Screen,
  colours: Colours,
): Promise<void> {
  if (screen.isTTY === true) await drawUntil(signal, shown, screen, colours);
  else await writeUntil(signal, shown, screen);
}

async function writeUntil(signal: AbortSignal, { cluster, store }: ShownCluster, screen: Screen): Promise<void> {
  const { leader, term } = await cluster.status();
  screen.write(`${clusterLine({ at: Date.now(), kind: 'leader', leader, term })}\n`);
  await writeEvents(cluster, store, signal, screen);
}

async function drawUntil(signal: AbortSignal, shown: ShownCluster, screen: Screen, colours: Colours): Promise<void> {
  const events: KeptEvent[] = [];
  let news = new AbortController();
  const wake = (): void => news.abort();
  const fullScreen = openFullScreen(screen);
  // Restores the terminal before anything else is printed, and whatever ends the process.
  const close = (): void => fullScreen.close();
  // On Ctrl-Z the shell gets its own screen back. All threads are suspended, and continue with the next frame.
  const suspend = (): void => {
    fullScreen.leave();
    process.kill(process.pid, 'SIGSTOP');
  };
  process.on('SIGTSTP', suspend);
  process.on('SIGCONT', wake);
  signal.addEventListener('abort', close, { once: true });
  process.once('exit', close);
  screen.on?.('resize', wake);
  const followed = followEvents(shown.cluster, shown.store, signal, (event) => {
    keep(events, event);
    if (!canRedraw(screen)) screen.write(`${eventLine(event.at, event.kind, event.text)}\n`);
    wake();
  });
  const ended = new AbortController();
  const end = (): void => {
    ended.abort();
    wake();
  };
  followed.then(end, end); // errors are reported where the promise is awaited
  const poll = createPoll(shown);
  try {
    while (!signal.aborted && !ended.signal.aborted) {
      news = new AbortController();
      // Checked for each frame, since the `fg` of bash sends no signal to a running job.
      const state = canRedraw(screen) ? { ...(await poll()), events } : null;
      // Ctrl-Z and `bg` may have come during the poll.
      if (state === null || !canRedraw(screen)) fullScreen.leave();
      else fullScreen.draw(screenLines(state, { columns: screen.columns ?? 80, rows: screen.rows ?? 24 }, colours));
      await pause(FRAME_MS, signal);
      await pause(FRAME_MS, AbortSignal.any([signal, news.signal]));
    }
    await followed;
  } finally {
    close();
    screen.off?.('resize', wake);
    process.off('exit', close);
    process.off('SIGTSTP', suspend);
    process.off('SIGCONT', wake);
  }
}

/** Leaves out events that only repeat why the cluster is unhealthy, since the current reasons are shown above them. */
function keep(events: KeptEvent[], { at, kind, text: whole }: ShownEvent): void {
  const isHealth = kind === 'health';
  const text = isHealth ? whole.replace(/;.*/s, '') : whole;
  if (isHealth && events.findLast((event) => event.isHealth)?.text === text) return;
  events.push({ at, text, isHealth });
  if (events.length > KEPT_EVENTS) events.shift();
}

async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  await delay(durationMs, undefined, { signal }).catch(() => undefined);
}

/** Counts the operations between two polls. */
function createPoll({ cluster, url }: ShownCluster): () => Promise<Omit<LiveState, 'events'>> {
  const startedAtMs = performance.now();
  let before: { appliedIndex: number; atMs: number } | undefined;
  return async () => {
    const [status, metrics, groups] = await Promise.all([
      cluster.status(),
      cluster.metrics({ metadata: false }),
      // A local read works without a leader.
      cluster.consumerGroups({ consistency: 'local', timeoutMs: GROUPS_TIMEOUT_MS }).catch(() => []),
    ]);
    const { client, nodes, brokers } = metrics;
    const atMs = performance.now();
    const appliedIndex = Math.max(0, ...nodes.map(({ store }) => store?.appliedIndex ?? 0));
    const operationsPerSecond =
      before === undefined ? null : (Math.max(0, appliedIndex - before.appliedIndex) * 1_000) / (atMs - before.atMs);
    before = { appliedIndex, atMs };
    const { writesPending } = client;
    const faults = withPartitionAsOne(faultsBesideHealth(cluster, status), metrics);
    return {
      url,
      program: programIn(process.env),
      status: { ...status, problems: [...problemsOf(status, faults)] },
      upMs: atMs - startedAtMs,
      operationsPerSecond,
      writesPending,
      brokers,
      groups,
      faults: faults.map(({ text }) => text),
    };
  };
}
