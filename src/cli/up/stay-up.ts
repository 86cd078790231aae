/** Keeps a started `up` running until Ctrl-C, the end of its handle, or the limit of `--exit-when-unready`. */
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../base/errors/errors.js';
import { whyNotReady } from '../../service/readiness.js';
import { handleOf, type Servable, type ServedHandle } from '../../service/served.js';
import { asSentence } from '../../base/text/words.js';
import { CommandError, ExitCode } from '../errors.js';
import { formatDuration } from '../output/tables.js';
import type { ServingRequest } from './up-command.js';

const POLL_INTERVAL_MS = 250;

/** Rejects with the reason, except after an interrupt. `show` runs until its signal or the handle ends. */
export async function stayUp(
  served: Servable,
  { exitWhenUnreadyMs }: ServingRequest,
  interrupt: AbortSignal,
  show: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const handle = handleOf(served);
  const done = new AbortController();
  const signal = AbortSignal.any([interrupt, done.signal]);
  const work = [show(signal)];
  if (exitWhenUnreadyMs !== undefined) work.push(watchReadiness(handle, exitWhenUnreadyMs, signal));
  await Promise.race(work).finally(() => done.abort());
  const error = interrupt.aborted ? null : await handle.ended;
  if (error !== null) throw error;
}

/** Rejects once the handle has not been ready for `limitMs` without a break, after it was ready once. */
export async function watchReadiness(handle: ServedHandle, limitMs: number, signal: AbortSignal): Promise<void> {
  let hasBeenReady = false;
  let unreadySince: number | null = null;
  while (!signal.aborted) {
    const reason = await whyNotReady(handle).catch(messageOf);
    if (reason === null) {
      hasBeenReady = true;
      unreadySince = null;
    } else if (hasBeenReady) {
      unreadySince ??= performance.now();
      if (performance.now() - unreadySince >= limitMs) {
        const message = `Not ready for ${formatDuration(limitMs)} (--exit-when-unready): ${asSentence(reason)}`;
        throw new CommandError(message, ExitCode.failure);
      }
    }
    await delay(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
}
