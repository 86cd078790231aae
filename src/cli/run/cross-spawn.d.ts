/** The package has no types of its own. Its function takes the arguments of Node's. */
declare module 'cross-spawn' {
  import type { ChildProcess, SpawnOptions } from 'node:child_process';

  export function spawn(program: string, words: readonly string[], options: SpawnOptions): ChildProcess;
}
