/** Runs `bank-program.ts` in a process of its own, and collects the position of each note that it acknowledges. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { ConnectOptions } from '../../../src/index.ts';
import { eventually } from '../deadline.ts';

/** `program`: that of another release. */
export function startWriter(
  name: string,
  options: ConnectOptions,
  positions: Map<string, number>,
  program: URL | string = new URL('bank-program.ts', import.meta.url),
) {
  const child = fork(program, [name, JSON.stringify(options)]);
  const closed = once(child, 'close');
  let count = 0;
  child.on('message', ([note, position]: [string, number]) => {
    positions.set(note, position);
    count += 1;
  });
  return {
    async acknowledges(more: number): Promise<void> {
      const wanted = count + more;
      await eventually(() => count >= wanted, `${name} acknowledges commands`, 120_000);
    },
    async kill(): Promise<void> {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
