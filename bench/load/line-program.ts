/** A child process that is asked through lines on its stdin and responds with lines on its stdout. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const KEPT_CHARACTERS = 2_000;

export interface LineProgram extends Disposable {
  write(line: string): void;
  /** Rejects with the program's stderr if it has ended. */
  read(): Promise<string>;
}

/** `name` is for error messages. The program is killed when this process exits. */
export function startLineProgram(name: string, command: string, words: readonly string[]): LineProgram {
  const child = spawn(command, words);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-KEPT_CHARACTERS)));
  child.stdin.on('error', () => undefined); // the end of its output reports it
  const end = (): void => {
    child.kill('SIGKILL');
    process.off('exit', end);
  };
  process.on('exit', end);
  const read = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done) throw new Error(`${name} has ended. Its output: ${stderr.trim() || 'none'}`);
    return line.value;
  };
  return { write: (line) => void child.stdin.write(`${line}\n`), read, [Symbol.dispose]: end };
}
