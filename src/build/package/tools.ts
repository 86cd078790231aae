/** Runs the other programs that packaging needs, in folders that are removed afterwards. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Resolves to the standard output, and rejects with all output. No word may need quotes. */
export function runTool(program: string, words: readonly string[], cwd = '.'): Promise<string> {
  // On Windows, npm and Maven are batch files, which only a shell starts.
  const options = { cwd, shell: process.platform === 'win32', maxBuffer: 1 << 26 };
  return new Promise((resolve, reject) => {
    execFile(program, words, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else
        reject(new Error(`${program} ${error.code === 'ENOENT' ? 'is not on PATH.' : `failed:\n${stdout}${stderr}`}`));
    });
  });
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-packing-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
