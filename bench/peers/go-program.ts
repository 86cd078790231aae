/** Builds and drives the program in `go/`, which runs closed loops against etcd and two Raft libraries. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { loopResultOf } from '../load/closed-loop.ts';
import { histogramOf } from '../load/latency.ts';
import type { Contender } from '../load/in-turns.ts';
import { startLineProgram } from '../load/line-program.ts';
import { findProgram } from './availability.ts';

const BUILD_MS = 600_000;
const SOURCE = fileURLToPath(new URL('go', import.meta.url));

export interface GoPeer extends Disposable {
  contender(operation: 'write' | 'read' | 'updateLeader'): Contender;
}

/** The path of the built program, or what to do to get it. */
export type GoProgram = { readonly path: string } | { readonly advice: string };

/** Go fetches and compiles the modules once, into its own cache. */
export async function buildGoProgram(folder: string): Promise<GoProgram> {
  const go = findProgram('go');
  if (go === null) return { advice: 'install Go 1.27' };
  const path = join(folder, 'peers');
  try {
    await promisify(execFile)(go, ['build', '-buildvcs=false', '-o', path, '.'], { cwd: SOURCE, timeout: BUILD_MS });
    return { path };
  } catch {
    return { advice: `run "go build" in ${SOURCE} to see why it fails` };
  }
}

export function startGoPeer(path: string, peer: string, ...words: string[]): GoPeer {
  const program = startLineProgram(`The Go program for ${peer}`, path, [peer, ...words]);
  return {
    contender: (operation) => async (clients, durationMs) => {
      program.write(JSON.stringify({ operation, clients, durationMs }));
      const run = JSON.parse(await program.read()) as { latenciesMs: number[]; tookMs: number; cpuMs: number };
      return loopResultOf({ ...run, latencyNs: histogramOf(run.latenciesMs) });
    },
    [Symbol.dispose]: () => program[Symbol.dispose](),
  };
}
