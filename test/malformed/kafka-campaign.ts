/** Runs `kafka-fuzzer.ts` in a process in which every thread has a heap of 256 MB. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export interface FuzzReport {
  answered: number;
  /** The requests after which the broker rightly closed the connection. */
  refused: number;
  readonly failures: string[];
}

/** A round has one request in each version of each API. A flood is a request with a list of thousands of items. */
export async function fuzzBroker(seed: number, rounds: number, floods: number): Promise<FuzzReport> {
  const program = fileURLToPath(new URL('kafka-fuzzer.ts', import.meta.url));
  const words = ['--max-old-space-size=256', program, ...[seed, rounds, floods].map(String)];
  const report = JSON.parse((await promisify(execFile)(process.execPath, words)).stdout) as FuzzReport;
  return { ...report, failures: report.failures.map((failure) => `node ${words.join(' ')}\n${failure}`) };
}
