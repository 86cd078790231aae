/** Runs the other programs that packaging needs, in folders that are removed afterwards. */
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'cross-spawn';

interface Place {
  readonly cwd?: string;
  /** Added to the environment. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** Resolves to the standard output, and rejects with all output. On Windows, npm and Maven are batch files. */
export function runTool(program: string, words: readonly string[], { cwd, variables }: Place = {}): Promise<string> {
  const env = { ...process.env, ...variables };
  const child = spawn(program, words, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (part: string) => (output[name] += part));
  }
  return new Promise((resolve, reject) => {
    child.once('error', ({ code, message }: NodeJS.ErrnoException) => {
      reject(new Error(`${program} ${code === 'ENOENT' ? 'is not on PATH.' : `could not start: ${message}`}`));
    });
    child.once('close', (exitCode) => {
      if (exitCode === 0) resolve(output.stdout);
      else reject(new Error(`${program} failed:\n${output.stdout}${output.stderr}`));
    });
  });
}

const temporaryFolders: string[] = [];

export function temporaryFolder(): string {
  if (temporaryFolders.length === 0) removeFoldersAtEnd();
  const folder = mkdtempSync(join(tmpdir(), 'conclave-packing-'));
  temporaryFolders.push(folder);
  return folder;
}

function removeFoldersAtEnd(): void {
  process.once('exit', () => {
    for (const folder of temporaryFolders) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  }
}
