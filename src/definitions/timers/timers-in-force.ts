/** Which timers of a definition may run, under the version that the log has put in force. */
import { ADVICE } from '../../base/errors/advice.ts';
import type { AnyDefinition, Timer } from '../definition.ts';
import { findVersion, versionOf, type InForce } from '../versions/versions.ts';
import type { TimerReading } from './readings.ts';

export function findTimer({ timers = {} }: AnyDefinition, name: unknown): Timer<object> | undefined {
  return Object.hasOwn(timers, name as string) ? (Reflect.get(timers, name as string) as Timer<object>) : undefined;
}

/** `isShared`: on etcd, a name that the log has not recorded would end the processes that lack it. */
export function findTimerInForce(
  definition: AnyDefinition,
  { version, commands }: InForce,
  name: string,
  isShared: boolean,
): Timer<object> | undefined {
  const running = findVersion(definition, version);
  return running !== undefined && (commands?.includes(name) ?? !isShared) ? findTimer(running, name) : undefined;
}

/** For a timer that is not in force. Null if the definition's own version has removed it. */
export function readWaitingTimer(definition: AnyDefinition, inForce: InForce, name: string): TimerReading | null {
  if (findTimer(definition, name) === undefined) return null;
  const { version, commands } = inForce;
  const isForgotten = versionOf(definition) === version && commands !== null;
  const step = isForgotten
    ? 'An added timer needs a higher version.'
    : `${ADVICE.upgrade} once every process has this definition.`;
  const problem = `Version ${version} was put in force without it. ${step}`;
  return { name, dueAt: null, cause: isForgotten ? 'version' : 'upgrade', problem, runs: 0, pauseMs: 0, cpuMs: 0 };
}
