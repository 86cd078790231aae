/** Keeps a started `up` running until Ctrl-C, the end of its handle, or the limit of `--exit-when-unready`. */
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../base/errors/errors.ts';
import { isEtcd } from '../../etcd/is-etcd.ts';
import { checkReadiness } from '../../service/readiness.ts';
import { type Servable, type ServedHandle } from '../../service/served.ts';
import { asSentence } from '../../base/text/words.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { formatDuration } from '../output/tables.ts';
import { UnreadyTime, type Readiness } from './unready-time.ts';
import type { ServingRequest } from './up-command.ts';

const POLL_INTERVAL_MS = 250;

/** Rejects with the reason, except after an interrupt. `show` runs until its signal or the handle ends. */
export async function stayUp(
  served: Servable,
  { exitWhenUnreadyMs }: ServingRequest,
  interrupt: AbortSignal,
  show: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const handle = served.handle;
  const done = new AbortController();
  const signal = AbortSignal.any([interrupt, done.signal]);
  const work = [show(signal)];
  if (exitWhenUnreadyMs !== undefined) work.push(watchReadiness(handle, exitWhenUnreadyMs, signal));
  await Promise.race(work).finally(() => done.abort());
  const error = interrupt.aborted ? null : await handle.ended;
  if (error !== null) throw error;
}

async function probe(handle: ServedHandle): Promise<{ readiness: Readiness; reason: string }> {
  try {
    const status = await handle.status();
    const reason = checkReadiness(status);
    // After a divergence, this process may hold the only copy of a state, and a restart needs corrected code.
    const refusesCalls = isEtcd(status) ? status.divergence !== undefined : status.divergence?.refusesCommands;
    if (reason === null || refusesCalls === true) return { readiness: 'ready', reason: '' };
    return { readiness: status.isMigrating === true ? 'migrating' : 'unready', reason };
  } catch (error) {
    return { readiness: 'unready', reason: messageOf(error) };
  }
}

/** Rejects once the handle's `UnreadyTime` reaches `limitMs`. */
export async function watchReadiness(handle: ServedHandle, limitMs: number, signal: AbortSignal): Promise<void> {
  const unreadyTime = new UnreadyTime();
  while (!signal.aborted) {
    const { readiness, reason } = await probe(handle);
    if (unreadyTime.count(readiness, performance.now()) >= limitMs) {
      const message = `Not ready for ${formatDuration(limitMs)} (--exit-when-unready): ${asSentence(reason)}`;
      throw new CommandError(message, ExitCode.failure);
    }
    await delay(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
}
