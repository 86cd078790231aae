/**
 * An output stream, which may be a terminal, and whether to use colours: NO_COLOR (no-color.org) wins over FORCE_COLOR,
 * which wins over the type of the stream.
 */

import picocolors from 'picocolors';
import { isBackgroundJob } from '../../base/platform/process-stat.ts';

/** The part of `tty.WriteStream` that is used here. `isTTY` is absent or false for a file or a pipe. */
export interface Screen {
  isTTY?: boolean;
  /** Only the streams of the process have it. */
  fd?: number;
  rows?: number;
  columns?: number;
  write(text: string): unknown;
  on?(event: 'resize', listener: () => void): unknown;
  off?(event: 'resize', listener: () => void): unknown;
}

export type Colours = ReturnType<typeof picocolors.createColors>;

export function coloursFor(screen: Screen, environment: NodeJS.ProcessEnv): Colours {
  return picocolors.createColors(wantsColour(screen, environment));
}

/** A terminal that cannot be redrawn is treated like a file. */
export function screenOf(stream: Screen, { TERM }: NodeJS.ProcessEnv): Screen {
  return TERM === 'dumb' || stream.columns === 0 ? withPlainText(stream) : stream;
}

/** Whether output may be redrawn now. A job in the background would paint over the shell. */
export function canRedraw({ isTTY, fd }: Screen): boolean {
  return isTTY === true && (fd === undefined || !isBackgroundJob());
}

/** Disables redrawing, which does not work together with log lines. */
export function withPlainText(screen: Screen): Screen {
  return { write: (text) => screen.write(text) };
}

function wantsColour(screen: Screen, environment: NodeJS.ProcessEnv): boolean {
  if (environment['NO_COLOR']) return false;
  const forced = environment['FORCE_COLOR'];
  if (forced !== undefined) return forced !== '0' && forced !== 'false';
  return screen.isTTY === true;
}
