/**
 * Writes the log lines of all actors through the host's one pino. Threads post plain records, since each pino transport
 * would add a thread, and a thread's buffered lines are lost with it. Only this file uses pino. It is imported only
 * when something is to be logged, since the import takes 80 ms.
 */
import type { MessagePort } from 'node:worker_threads';
import type { Logger, LoggerOptions, LevelWithSilent } from 'pino';
import { escapeJson } from '../base/text/printable.ts';

export type HostLogger = Logger;
export type LogLevel = LevelWithSilent;

interface LogRecord {
  readonly level: Exclude<LogLevel, 'silent'>;
  readonly message: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** Receives the lines of this level and above, instead of stdout. */
export interface LogSink {
  level: LogLevel;
  /** One line of JSON with its line break. */
  write(line: string): void;
}

/**
 * Returns the caller's own logger, or one that writes JSON lines to a sink or to stdout. Null if nothing is to be
 * logged.
 */
export async function openHostLogger(option: HostLogger | LogLevel | LogSink): Promise<HostLogger | null> {
  if (typeof option === 'object' && 'child' in option) return option;
  const level = typeof option === 'object' ? option.level : option;
  if (level === 'silent') return null;
  const { pino } = await import('pino');
  const hooks: NonNullable<LoggerOptions['hooks']> = {
    // JSON escapes only some terminal control characters, and log lines contain strings that clients chose.
    streamWrite: (line) => `${escapeJson(line.trimEnd())}\n`,
    // Programs read `message`, while pino's tools read `msg`.
    logMethod([details, message], write) {
      write.call(this, { ...(details as object), msg: message }, message);
    },
  };
  const settings = { level, messageKey: 'message', hooks };
  return typeof option === 'object' ? pino(settings, option) : pino(settings);
}

export function isTracing(logger: HostLogger | null): boolean {
  return logger?.level === 'trace';
}

/** Writes the host's lines about single operations. Undefined unless the level is `trace`. */
export function hostTrace(logger: HostLogger | null): ((details: object, message: string) => void) | undefined {
  const lines = isTracing(logger) ? logger?.child({ actor: 'host' }) : undefined;
  return lines?.trace.bind(lines);
}

/** Writes the records that an actor posts, with the actor's log fields. */
export function forwardRecords(logger: HostLogger, port: MessagePort): void {
  port.on('message', (record: LogRecord) => logger[record.level](record.details, record.message));
}

/** An actor's logger. Only the level `trace` has lines about single operations. Pass an error as `err`. */
export type ActorLog = (
  level: LogRecord['level'],
  message: string,
  details?: Readonly<Record<string, unknown>>,
) => void;

export function createActorLog(port: MessagePort | undefined): ActorLog {
  if (port === undefined) return () => undefined;
  return (level, message, details = {}) => port.postMessage({ level, message, details } satisfies LogRecord);
}
