/**
 * The timers of one node, stored as deadlines. Most timers are restarted long before they are due, so an early wake-up
 * is postponed instead of scheduling every restart.
 */
import type { NodeTimer } from '../consensus/node/effects.ts';

export interface Alarm {
  /** Infinity when stopped. */
  deadlineMs: number;
  /** When the clock next checks the alarm. Infinity: never. */
  wakeAtMs: number;
  due: boolean;
}

export function createAlarms(): Map<NodeTimer, Alarm> {
  return new Map();
}

/** Returns how long until the clock must check this alarm. Null if it will check in time anyway. */
export function setAlarm(
  alarms: Map<NodeTimer, Alarm>,
  timer: NodeTimer,
  nowMs: number,
  delayMs: number,
): number | null {
  const alarm = alarms.getOrInsertComputed(timer, () => ({
    deadlineMs: 0,
    wakeAtMs: Number.POSITIVE_INFINITY,
    due: false,
  }));
  alarm.due = false;
  alarm.deadlineMs = nowMs + delayMs;
  if (alarm.wakeAtMs <= alarm.deadlineMs) return null;
  alarm.wakeAtMs = alarm.deadlineMs;
  return delayMs;
}

export function clearAlarm(alarms: Map<NodeTimer, Alarm>, timer: NodeTimer): void {
  const alarm = alarms.get(timer);
  if (alarm === undefined) return;
  alarm.deadlineMs = Number.POSITIVE_INFINITY;
  alarm.due = false;
}

/** The clock jumps ahead, and everything due by then is due at once. Returns the timers to check now. */
export function jumpAhead(alarms: Map<NodeTimer, Alarm>, nowMs: number, byMs: number): NodeTimer[] {
  const sooner: NodeTimer[] = [];
  for (const [timer, alarm] of alarms) {
    if (alarm.deadlineMs === Number.POSITIVE_INFINITY) continue;
    alarm.deadlineMs = Math.max(nowMs, alarm.deadlineMs - byMs);
    if (alarm.deadlineMs >= alarm.wakeAtMs) continue;
    alarm.wakeAtMs = nowMs;
    sooner.push(timer);
  }
  return sooner;
}

/** The clock jumps back, so every deadline is further away. */
export function jumpBack(alarms: Map<NodeTimer, Alarm>, byMs: number): void {
  for (const alarm of alarms.values()) alarm.deadlineMs += byMs;
}

/** The clock checks the alarm. Returns how long until the next check, or null. */
export function wake(alarms: Map<NodeTimer, Alarm>, timer: NodeTimer, nowMs: number): number | null {
  const alarm = alarms.get(timer);
  if (alarm === undefined || alarm.wakeAtMs > nowMs) return null;
  alarm.wakeAtMs = Number.POSITIVE_INFINITY;
  if (alarm.deadlineMs <= nowMs) {
    alarm.deadlineMs = Number.POSITIVE_INFINITY;
    alarm.due = true;
  }
  if (alarm.deadlineMs === Number.POSITIVE_INFINITY) return null;
  alarm.wakeAtMs = alarm.deadlineMs;
  return alarm.deadlineMs - nowMs;
}

export function takeDueTimer(alarms: Map<NodeTimer, Alarm>): NodeTimer | null {
  for (const [timer, alarm] of alarms) {
    if (!alarm.due) continue;
    alarm.due = false;
    return timer;
  }
  return null;
}
