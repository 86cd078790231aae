/**
 * Says where a test process is when it has long printed nothing. It watches from outside, so it sees an endless loop
 * too.
 */
import { clearTimeout, setTimeout } from '../../../src/base/time/real-time.ts';

export interface SilenceWatch {
  readonly onOutput: (text: string) => void;
  stop(): void;
}

/** uvu prints the path of each file, and a mark for each test that has ended. */
export function watchSilence(silenceMs: number, tell: (line: string) => void): SilenceWatch {
  let output = '';
  const timer = setTimeout(() => {
    const file = [...output.matchAll(/^\/(?:.*\/)?(test\/.+\.test\.ts)$/gm)].at(-1);
    const current = output.slice(file?.index);
    const place =
      file === undefined || /^ {2}Total:/m.test(current)
        ? 'outside its tests'
        : `in test ${current.split(/[•✘]/).length} of ${String(file[1])}`;
    tell(`silent for ${silenceMs / 1000} s, ${place}`);
  }, silenceMs);
  return {
    onOutput(text) {
      output += text;
      timer.refresh();
    },
    stop: () => clearTimeout(timer),
  };
}
