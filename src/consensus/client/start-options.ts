/** Reads the options for starting anything. All functions throw `InvalidArgument`. */
import { MAX_DELAY_MS } from '../../base/time/clock.ts';
import { invalid } from '../../base/errors/errors.ts';
import { clientLimits } from './limits.ts';
import type { HostLogger, LogLevel, LogSink } from '../../runtime/logger.ts';

export { MAX_DELAY_MS };
export const MAX_ENTRIES = 1_000_000_000;
const LOG_LEVELS: ReadonlySet<string> = new Set(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']);

export function integer(
  value: unknown,
  name: string,
  fallback: number,
  [least, most]: readonly [number, number],
): number {
  if (value === undefined) return fallback;
  if (typeof value !== 'number' || !Number.isInteger(value) || value < least || value > most) {
    throw invalid(`${name} must be an integer from ${least} to ${Math.floor(most)}.`);
  }
  return value;
}

export function textOption(value: unknown, name: string): string | undefined {
  if (value === undefined || typeof value === 'string') return value;
  throw invalid(`${name} must be a string.`);
}

/** A longer time than any timer allows, almost 25 days, counts as that time. */
export function timeoutOption(value: unknown, name: string, fallback: number, least = 1): number {
  const isLonger = typeof value === 'number' && Number.isFinite(value) && value > MAX_DELAY_MS;
  return integer(isLonger ? MAX_DELAY_MS : value, name, fallback, [least, MAX_DELAY_MS]);
}

/** Null: no limit was given. */
export function startLimit(value: unknown): number | null {
  return value === undefined ? null : timeoutOption(value, 'startTimeoutMs', 0);
}

/** Undefined: no limit was given. */
export function pendingCallsLimit(value: unknown, hasStateMachine: boolean): number | undefined {
  if (value === undefined) return undefined;
  if (!hasStateMachine)
    throw invalid('maxPendingCalls limits the calls of your own state machine, so it needs stateMachine.');
  return integer(value, 'maxPendingCalls', 0, [1, clientLimits.maxPendingOperations]);
}

export function loggerOption(value: unknown): HostLogger | LogLevel | LogSink {
  if (value === undefined) return 'silent';
  if (isLogLevel(value)) return value;
  if (typeof value === 'object' && value !== null) {
    if ('child' in value) return value as HostLogger;
    const { level, write } = value as Record<keyof LogSink, unknown>;
    if (isLogLevel(level) && typeof write === 'function') return value as LogSink;
  }
  throw invalid(`logger must be a pino logger, a sink { level, write }, or one of ${[...LOG_LEVELS].join(', ')}.`);
}

function isLogLevel(value: unknown): value is LogLevel {
  return typeof value === 'string' && LOG_LEVELS.has(value);
}

export function signalOption(value: unknown): AbortSignal | undefined {
  if (value === undefined || value instanceof AbortSignal) return value;
  throw invalid('signal must be an AbortSignal.');
}
