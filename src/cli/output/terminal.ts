/** The command's output streams and its interrupt signal. Types only. */
import type { Screen } from './screen.ts';

export interface Terminal {
  stdout: Screen;
  stderr: Screen;
  environment: NodeJS.ProcessEnv;
  /** Aborted by Ctrl-C. */
  interrupt: AbortSignal;
}
