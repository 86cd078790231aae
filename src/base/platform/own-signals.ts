/** How this process stops itself. Windows has no signals: there `process.kill` ends a process at once, with code 1. */
import { constants } from 'node:os';
import { onWindows } from './system.ts';

/** Runs the listeners of SIGTERM, as if it had arrived. */
export function askSelfToStop(): void {
  process.emit('SIGTERM', 'SIGTERM');
}

/**
 * Ends this process by the signal. Service managers treat that as a clean exit, and shells show 128 plus the signal's
 * number.
 */
export function endBySignal(name: NodeJS.Signals): void {
  if (onWindows) process.exit(128 + constants.signals[name]);
  process.removeAllListeners(name);
  process.kill(process.pid, name);
}

/** The command with which a user ends a process that does not stop. */
export function killCommand(pid: number): string {
  return onWindows ? `taskkill /F /PID ${pid}` : `kill -9 ${pid}`;
}
