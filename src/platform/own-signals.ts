/** How this process stops itself. Windows has no signals: there `process.kill` ends a process at once, with code 1. */
import { constants } from 'node:os';
import { onWindows } from './system.js';

/** Runs the listeners of SIGTERM, as if it had arrived. */
export function askSelfToStop(): void {
  process.emit('SIGTERM', 'SIGTERM');
}

/** Service managers treat the end by a requested signal as clean. Shells show 128 plus the signal's number. */
export function endBySignal(name: NodeJS.Signals): void {
  if (onWindows) process.exit(128 + constants.signals[name]);
  process.removeAllListeners(name);
  process.kill(process.pid, name);
}

/** The command with which a user ends a process that does not stop. */
export function killCommand(pid: number): string {
  return onWindows ? `taskkill /F /PID ${pid}` : `kill -9 ${pid}`;
}
