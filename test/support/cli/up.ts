/** Runs `conclave up` on a free port, and always ends it. */
import { startCommand, type RunningCommand } from './command.ts';

export interface RunningUp extends RunningCommand {
  readonly url: string;
}

export async function withUp(
  flags: readonly string[],
  body: (up: RunningUp) => Promise<void>,
  environment: Readonly<Record<string, string>> = {},
): Promise<void> {
  const command = startCommand(['up', '--listen=127.0.0.1:0', ...flags], environment);
  let url = '';
  try {
    await command.waitForOutput('its first health', (_, stderr) => {
      url = /^Serving (\S+)$/m.exec(stderr)?.[1] ?? '';
      return /health +healthy/.test(stderr);
    });
    await body({ ...command, url });
  } finally {
    command.child.kill('SIGKILL');
    await command.ended;
  }
}
