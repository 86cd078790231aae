/**
 * The log lines of a cluster on stderr: unchanged JSON, or readable text on a terminal. pino-pretty would need thirteen
 * packages for these few lines.
 */
import { printable, printableJson } from '../../base/text/printable.ts';
import type { Colours, Screen } from './screen.ts';

/** Pino's levels by number. A number in between belongs to the level below it. */
const LEVELS = { 10: 'TRACE', 20: 'DEBUG', 30: 'INFO', 40: 'WARN', 50: 'ERROR', 60: 'FATAL' };

/** The returned function writes one line of pino at a time. */
export function logWriter(screen: Screen, colours: Colours): (line: string) => void {
  const format = screen.isTTY === true ? (line: string) => readable(line, colours) : (line: string) => line;
  return (line) => {
    screen.write(format(line));
  };
}

function readable(line: string, colours: Colours): string {
  const { level, time, pid: _pid, hostname: _host, message, ...details } = JSON.parse(line) as Record<string, unknown>;
  const name = LEVELS[level as keyof typeof LEVELS].padEnd(5);
  const coloured = Number(level) >= 50 ? colours.red(name) : Number(level) >= 40 ? colours.yellow(name) : name;
  const clock = new Date(time as number).toISOString().slice(11, 23);
  const pairs = Object.entries(details).map(([key, value]) => `${printable(key)}=${printableJson(value)}`);
  return `${colours.dim(clock)} ${coloured} ${printable(String(message))} ${colours.dim(pairs.join(' '))}\n`;
}
