/** A cluster in its own PID namespace, as in a container, so it cannot look up any process outside. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { withDeadline } from '../deadline.ts';

const program = fileURLToPath(new URL('container-program.ts', import.meta.url));
const asRoot = process.getuid?.() === 0;
const words = [...(asRoot ? [] : ['--map-root-user']), '--pid', '--fork', '--kill-child', '--mount-proc'];

export const hasContainers = spawnSync('unshare', [...words, 'true']).status === 0;

export class Container {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  constructor(dataDir: string) {
    const child = spawn('unshare', [...words, process.execPath, program, dataDir], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#child = child;
    const lines: Interface = createInterface({ input: child.stdout });
    this.#lines = lines[Symbol.asyncIterator]();
  }

  /** The next line that the program prints. */
  async said(): Promise<string> {
    const line = await withDeadline('a line from the container', 60_000, this.#lines.next());
    return line.done === true ? 'ended' : line.value;
  }

  register(id: number): Promise<string> {
    this.#child.stdin?.write(`${id}\n`);
    return this.said();
  }

  /** Sends the signal to the only process, which is the first of its namespace. */
  signal(name: NodeJS.Signals): void {
    const { pid = 0 } = this.#child;
    const inside = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    process.kill(inside, name);
  }

  /** Ends the program, which stops its cluster unless it was killed. */
  async end(): Promise<void> {
    const closed = this.#child.exitCode === null && this.#child.signalCode === null ? once(this.#child, 'close') : null;
    this.#child.stdin?.end();
    if (closed !== null) await withDeadline('the end of the container', 60_000, closed);
  }
}
