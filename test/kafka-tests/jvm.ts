/** A JVM that sends questions as lines of JSON, and waits for the response to each. `Pipe.java` is its end. */
import { spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../src/base/errors/assert.ts';

export interface JvmPlace {
  readonly classPath: string;
  /** The JVM gets a temporary folder of its own in here. */
  readonly scratch: string;
  /** The file to which it appends what it prints. */
  readonly log: string;
}

export interface Jvm<Question> extends Disposable {
  /** Resolves with null if the JVM ends, or if it stays silent for so long that it is killed. */
  read(): Promise<Question | null>;
  respond(response: object): void;
}

const SILENCE_MS = 420_000;
const FLAGS = [
  '-Xmx2g',
  '-Xms256m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Xlog:disable',
  '-ea',
  '-XX:+DisplayVMOutputToStderr',
  '-Djunit.jupiter.execution.timeout.default=300s',
  '-Djunit.jupiter.extensions.autodetection.enabled=true',
];

export function startJvm<Question>({ classPath, scratch, log }: JvmPlace, words: readonly string[]): Jvm<Question> {
  const cwd = mkdtempSync(join(scratch, 'jvm-'));
  const output = openSync(log, 'a');
  const child = spawn('java', [...FLAGS, `-Djava.io.tmpdir=${cwd}`, '-cp', classPath, ...words], {
    cwd,
    stdio: ['pipe', 'pipe', output],
  });
  closeSync(output);
  const input = must(child.stdin, 'a pipe');
  const questions = must(child.stdout, 'a pipe');
  // A JVM that has ended is noticed by the next read.
  input.on('error', () => {});
  const lines: AsyncIterator<string> = createInterface(questions)[Symbol.asyncIterator]();
  const kill = (): void => void child.kill('SIGKILL');
  return {
    async read() {
      const silence = AbortSignal.timeout(SILENCE_MS);
      silence.addEventListener('abort', kill);
      const line = await lines.next().finally(() => silence.removeEventListener('abort', kill));
      return line.done ? null : (JSON.parse(line.value) as Question);
    },
    respond: (response) => void input.write(`${JSON.stringify(response)}\n`),
    [Symbol.dispose]: kill,
  };
}
