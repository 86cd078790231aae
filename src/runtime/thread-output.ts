/**
 * Carries the stdout and stderr of a user's state machine to the host. Node itself sends a thread's next write only in
 * a later turn of its event loop, so an endless loop, a breakpoint or a kill would swallow lines.
 */
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';

const STREAMS = ['stdout', 'stderr'] as const;
/** The thread then blocks, as at a full pipe, so that a loop that prints cannot exhaust the memory. */
const MAX_PENDING_WRITES = 1_000;

type PostedWrite = readonly [stream: (typeof STREAMS)[number], bytes: Uint8Array];

/** The thread's end. */
export interface OutputChannel {
  readonly port: MessagePort;
  /** The number of writes that the host has not passed on, in shared memory. */
  readonly pending: Int32Array;
}

/** One for each open channel. They share a listener, since Node warns of the eleventh. */
const drains = new Set<() => void>();
const drainAll = (): void => drains.forEach((drain) => drain());

/** In the host. Call `close` once the thread has ended. */
export function receiveOutput(): { readonly channel: OutputChannel; close(): void } {
  const { port1, port2 } = new MessageChannel();
  const pending = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const write = ([stream, bytes]: PostedWrite): void => {
    process[stream].write(Buffer.from(bytes));
    Atomics.sub(pending, 0, 1);
    Atomics.notify(pending, 0);
  };
  const drain = (): void => {
    for (let left = Atomics.load(pending, 0); left > 0; left -= 1) {
      const received = receiveMessageOnPort(port1);
      if (received !== undefined) write(received.message as PostedWrite);
    }
  };
  port1.on('message', write).unref();
  if (drains.size === 0) process.on('exit', drainAll);
  drains.add(drain);
  return {
    channel: { port: port2, pending },
    close() {
      drain();
      port1.close();
      drains.delete(drain);
      if (drains.size === 0) process.off('exit', drainAll);
    },
  };
}

/** In the thread. */
export function sendOutput({ port, pending }: OutputChannel): void {
  for (const stream of STREAMS) {
    process[stream]._writev = (chunks: { chunk: string | Uint8Array; encoding: BufferEncoding }[], done) => {
      for (const { chunk, encoding } of chunks) {
        const bytes = new Uint8Array(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk);
        Atomics.add(pending, 0, 1);
        port.postMessage([stream, bytes] satisfies PostedWrite);
        while (Atomics.load(pending, 0) === MAX_PENDING_WRITES) Atomics.wait(pending, 0, MAX_PENDING_WRITES);
      }
      done();
    };
  }
}
