/**
 * Two ways to redraw output on a terminal: a block that replaces the previous one, and the whole screen. Each frame is
 * written at once, so that it never appears half-drawn, and nothing is cleared before it is overwritten.
 */

import type { Screen } from './screen.ts';

const SINGLE_LINES = '\u001b[?7l'; // the terminal cuts lines that are too long instead of wrapping them
const WRAPPED_LINES = '\u001b[?7h';
const OTHER_SCREEN = '\u001b[?1049h\u001b[?25l'; // hides the cursor
const FORMER_SCREEN = '\u001b[?25h\u001b[?1049l';

export interface FullScreen {
  draw(lines: readonly string[]): void;
  /** Restores the terminal until the next frame. */
  leave(): void;
  /** Restores the terminal for good. */
  close(): void;
}

export function openFullScreen(screen: Screen): FullScreen {
  let state: 'new' | 'open' | 'closed' = 'new';
  const leave = (): void => {
    if (state !== 'open') return;
    screen.write(FORMER_SCREEN);
    state = 'new';
  };
  return {
    draw(lines) {
      if (state === 'closed') return;
      const opening = state === 'new' ? OTHER_SCREEN : '';
      state = 'open';
      const frame = lines.map((line) => `${line}\u001b[K`).join('\n');
      screen.write(`${opening}${SINGLE_LINES}\u001b[H${frame}\u001b[J${WRAPPED_LINES}`);
    },
    leave,
    close() {
      leave();
      state = 'closed';
    },
  };
}

/**
 * Redraws a block over the previous one. No line may wrap or reach the last row, or the cursor would return to the
 * wrong place.
 */
export function blockPainter(screen: Screen): (lines: readonly string[]) => void {
  let height = 0;
  return (lines) => {
    const visible = lines.slice(0, Math.max(1, (screen.rows ?? 24) - 1));
    const back = height > 0 ? `\u001b[${height}A\r` : '';
    screen.write(`${back}${SINGLE_LINES}\u001b[J${visible.join('\n')}\n${WRAPPED_LINES}`);
    height = visible.length;
  };
}
