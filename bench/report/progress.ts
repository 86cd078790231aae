/**
 * Progress on stderr. The suite's is estimated from the time that each question usually takes, since a question that
 * reported its own progress would have to stop measuring.
 */
import { oneLine } from '../../src/base/text/printable.ts';
import type { WarmUpProgress } from '../load/warm-up.ts';

interface Screen {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

export interface Step {
  readonly name: string;
  /** The usual duration. */
  readonly seconds: number;
}

export interface Progress {
  begin(step: number): void;
  end(): void;
}

const cells = 30;
const redrawMs = 500;
/** Without a terminal, a warm-up prints a line this often. */
const warmUpLineMs = 5_000;
const clearLine = '\r\u001b[2K';

/** `step` of `steps` has run for `elapsedSeconds`; all steps before it are over. */
export function barText(steps: readonly Step[], step: number, elapsedSeconds: number): string {
  const sum = (some: readonly Step[]): number => some.reduce((seconds, { seconds: each }) => seconds + each, 0);
  const { name, seconds } = steps[step] ?? { name: '', seconds: 0 };
  const total = sum(steps);
  // A benchmark that takes longer than usual stops the bar, so that it never goes back.
  const done = sum(steps.slice(0, step)) + Math.min(elapsedSeconds, seconds);
  const share = total === 0 ? 1 : done / total;
  const place = `${name} (${step + 1} of ${steps.length})`;
  return `${barOf(share)}  ${place}  ${Math.ceil(total - done)} s left`;
}

function barOf(share: number): string {
  const filled = Math.round(share * cells);
  return `${'█'.repeat(filled)}${'░'.repeat(cells - filled)} ${Math.round(share * 100)} %`;
}

/** For steps of about equal length. Without a terminal, each step is a line. */
export function createStepProgress(screen: Screen): {
  readonly show: (step: { readonly name: string; readonly done: number; readonly total: number }) => void;
  readonly showWarmUp: (progress: WarmUpProgress) => void;
  readonly end: () => void;
} {
  const end = (): void => {
    if (screen.isTTY === true) screen.write(clearLine);
  };
  process.once('exit', end); // Ctrl-C must not leave the bar before the prompt
  let step = { place: '', share: 0, warmUpLines: 0 };
  const draw = (text: string): unknown =>
    screen.write(clearLine + `${barOf(step.share)}  ${text}`.slice(0, (screen.columns || 80) - 1));
  return {
    show({ name, done, total }) {
      step = { place: `${oneLine(name)} (${done + 1} of ${total})`, share: done / total, warmUpLines: 0 };
      if (screen.isTTY === true) draw(step.place);
      else screen.write(`Measuring ${step.place}\n`);
    },
    showWarmUp({ elapsedMs, limitMs, isDone }) {
      const elapsed = Math.round(elapsedMs / 1000);
      const limit = Math.round(limitMs / 1000);
      const lines = Math.floor(elapsedMs / warmUpLineMs);
      if (screen.isTTY === true) draw(isDone ? step.place : `warm-up ${elapsed}/${limit} s  ${step.place}`);
      else if (isDone) screen.write(`  warmed up for ${elapsed} s\n`);
      else if (lines > step.warmUpLines) screen.write(`  warming up: ${elapsed} s of at most ${limit} s\n`);
      step.warmUpLines = lines;
    },
    end,
  };
}

export function createProgress(screen: Screen, steps: readonly Step[]): Progress {
  let timer: NodeJS.Timeout | undefined;
  const end = (): void => {
    if (timer === undefined) return;
    clearInterval(timer);
    timer = undefined;
    screen.write(clearLine);
  };
  return {
    begin(step) {
      end();
      if (screen.isTTY !== true) return;
      const startedAt = performance.now();
      const draw = (): void => {
        const text = barText(steps, step, (performance.now() - startedAt) / 1000);
        screen.write(clearLine + text.slice(0, (screen.columns || 80) - 1));
      };
      draw();
      timer = setInterval(draw, redrawMs).unref();
    },
    end,
  };
}
