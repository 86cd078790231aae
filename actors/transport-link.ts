/**
 * The thread of one transport link: passes what arrives on its two ports to the pure policy
 * (`src/consensus/transport`), posts the resulting messages, and wakes the policy on time. It makes no decisions about
 * connections or messages.
 */
import type { MessagePort } from 'node:worker_threads';
import { flatten, unflatten, type FlatFrame } from '../src/consensus/transport/flat-frames.ts';
import { processNow } from '../src/base/time/real-time.ts';
import { LinkRecorder } from '../src/consensus/transport/link-recorder.ts';
import { createLink, directionsOf, nextWakeUp, report, takePosts } from '../src/consensus/transport/link-state.ts';
import {
  attach,
  cut,
  detached,
  heal,
  receive,
  setFaults,
  setRegionDelay,
  wake,
} from '../src/consensus/transport/link.ts';
import type { Hello, LinkFaultSettings, LinkReport, NodeToLink } from '../src/consensus/transport/messages.ts';
import { bytesIn } from '../src/consensus/transport/packing.ts';
import { buffersToMove, type TransportLinkControl } from '../src/consensus/ports/messages.ts';
import { ThreadMeter } from '../src/consensus/metrics/thread-meter.ts';
import { serveActor, type ActorContext } from '../src/runtime/serve.ts';
import type { ActorOutcome, ActorTask } from '../src/runtime/task.ts';
import type { ClusterActors } from '../src/cluster/hosts/cluster-actors.ts';

export default function transportLink(task: ActorTask<ClusterActors['transport-link']>): Promise<ActorOutcome> {
  return serveActor(task, (context) => new TransportLink(context));
}

class TransportLink implements TransportLinkControl {
  readonly #link;
  readonly #log;
  readonly #thread = new ThreadMeter();
  /** The port of the node incarnation attached at each end, by node id. */
  readonly #ports = new Map<number, MessagePort>();
  #timer: NodeJS.Timeout | null = null;
  #wakeUp: number | null = null;
  #loggedError: string | null = null;

  constructor({ config, log }: ActorContext<ClusterActors['transport-link']>) {
    this.#link = createLink(config, new LinkRecorder(config.linkMemory, processNow));
    this.#log = log;
  }

  attach(expected: Hello, port: MessagePort): void {
    const sender = { end: expected.member.id, instanceId: expected.instanceId };
    this.#ports.get(sender.end)?.close();
    this.#ports.set(sender.end, port);
    port.on('message', (message: NodeToLink | FlatFrame) => {
      receive(this.#link, sender, unflatten(message), performance.now());
      this.#perform();
    });
    // Ignore the close of a replaced port: it says nothing about the incarnation that attached later.
    port.on('close', () => {
      if (this.#ports.get(sender.end) !== port) return;
      this.#ports.delete(sender.end);
      detached(this.#link, sender);
      this.#perform();
    });
    attach(this.#link, expected, performance.now());
    this.#perform();
  }

  cut(from: number | null): void {
    cut(this.#link, from);
    this.#perform();
  }

  heal(): void {
    heal(this.#link, performance.now());
    this.#perform();
  }

  setFaults(faults: LinkFaultSettings, from: number | null): void {
    setFaults(this.#link, faults, from, performance.now());
    this.#perform();
  }

  setRegionDelay(delayMs: number): void {
    setRegionDelay(this.#link, delayMs);
  }

  status(): LinkReport {
    return report(this.#link);
  }

  metrics(): ReturnType<TransportLinkControl['metrics']> {
    return { report: this.status(), directions: directionsOf(this.#link), thread: this.#thread.read() };
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    const ports = [...this.#ports.values()];
    this.#ports.clear();
    for (const port of ports) port.close();
  }

  #perform(): void {
    for (const { end, message, movable } of takePosts(this.#link)) {
      const moved = movable && message.kind === 'frame' ? buffersToMove(bytesIn(message.messages)) : [];
      this.#ports.get(end)?.postMessage(flatten(message), moved);
    }
    const { connection, lastError } = this.#link;
    const reason = connection.phase === 'connected' ? null : lastError;
    if (reason !== null && reason !== this.#loggedError) this.#log('info', 'not connected', { reason });
    this.#loggedError = reason;
    const wakeUp = nextWakeUp(this.#link);
    if (wakeUp !== this.#wakeUp) this.#startTimer(wakeUp);
  }

  #startTimer(wakeUp: number | null): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#wakeUp = wakeUp;
    // After a stall the wake-up may be overdue. Node warns of a negative delay.
    const delayMs = wakeUp === null ? null : Math.max(0, Math.ceil(wakeUp - performance.now()));
    this.#timer = delayMs === null ? null : setTimeout(this.#wake, delayMs);
  }

  readonly #wake = (): void => {
    this.#wakeUp = null;
    wake(this.#link, performance.now());
    this.#perform();
  };
}
