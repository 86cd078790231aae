/** The progress of the command: a spinner on a terminal, and nothing elsewhere. */

import { printable } from '../../base/text/printable.ts';
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';
import { canRedraw, type Colours, type Screen } from './screen.ts';

export interface Progress {
  /** The current step, for the message of a time-out. */
  readonly step: string;
  begin(step: string): void;
  /** Ends the step. `outcome` stays on the screen. */
  end(outcome: string): void;
  /** Removes the spinner, so that an error message can replace it. */
  stop(): void;
}

const FRAMES = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];
const FRAME_MS = 80;
const CLEAR_LINE = '\r\u001b[2K';

export function createProgress(screen: Screen, colours: Colours): Progress {
  let step = '';
  let frame = 0;
  let timer: NodeJS.Timeout | undefined;
  const draw = (): void => {
    if (!canRedraw(screen)) return;
    const spinner = FRAMES[frame++ % FRAMES.length] ?? '';
    screen.write(`${CLEAR_LINE}${colours.cyan(spinner)} ${step}`);
    timer?.refresh();
  };
  const stop = (): void => {
    if (!timer) return;
    clearTimeout(timer);
    timer = undefined;
    if (canRedraw(screen)) screen.write(CLEAR_LINE);
  };
  return {
    get step() {
      return step;
    },
    begin(text) {
      step = printable(text);
      if (screen.isTTY !== true) return;
      draw();
      timer ??= setTimeout(draw, FRAME_MS).unref();
    },
    end(outcome) {
      stop();
      if (screen.isTTY === true) screen.write(`${colours.green('✓')} ${printable(outcome)}\n`);
    },
    stop,
  };
}
