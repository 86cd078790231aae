/** The files that outlast a drill: the whole output of each run, and with `--report` the report and the traces. */
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { causeOf } from '../../base/errors/system-errors.ts';
import { usageError } from '../errors.ts';

/** The files that a drill writes. Only these are deleted when the folder is reused. */
const OWN_FILE = /^(?:report\.json|junit\.xml|trace\.html|(?:run|trace)-\d+-.*\.(?:log|html))$/;
const MAX_NAME_LENGTH = 100;
/** Secrets are masked in whole lines, unless a line is longer than this. */
const MAX_LINE_LENGTH = 1024 * 1024;

export interface RunLog {
  readonly path: string;
  /** Returns the function that takes the text of one stream. Null ends the stream. */
  stream(): (text: string | null) => void;
}

export class ReportFolder {
  /** Whether the user named the folder. Otherwise it is temporary, and keeps only the files that a result refers to. */
  readonly isKept: boolean;
  readonly path: string;
  readonly #counts = { run: 0, trace: 0 };
  /**
   * A backup folder with a copy of each file, since a command such as `mvn clean test` deletes the named folder in
   * every run.
   */
  #spare: string | null = null;

  /** Deletes the files with the `own` names. Throws a usage `CommandError`. */
  constructor(named: string | null, own = OWN_FILE) {
    this.isKept = named !== null;
    try {
      this.path = named === null ? mkdtempSync(join(tmpdir(), 'conclave-drill-')) : resolve(named);
      mkdirSync(this.path, { recursive: true });
      this.#remove((name) => own.test(name));
      writeFileSync(join(this.path, '.conclave'), '');
      rmSync(join(this.path, '.conclave'));
    } catch (error) {
      throw usageError(`Cannot write to ${named ?? tmpdir()}: ${causeOf(error)}.`);
    }
  }

  /** A file name for this place that is valid on any file system and in any artifact store. */
  nameFor(kind: 'run' | 'trace', id: string): string {
    const number = String((this.#counts[kind] += 1)).padStart(3, '0');
    return `${kind}-${number}-${id.replace(/[^\w.]+/g, '-').slice(0, MAX_NAME_LENGTH)}.${kind === 'run' ? 'log' : 'html'}`;
  }

  /** Writes a file atomically, even if the process is killed. Returns its path. */
  write(name: string, text: string): string {
    if (this.isKept) this.#spare ??= mkdtempSync(join(tmpdir(), 'conclave-report-'));
    for (const path of this.#pathsOf(name)) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(`${path}.new`, text);
      renameSync(`${path}.new`, path);
    }
    return join(this.path, name);
  }

  /** Brings back what the test's command has deleted. */
  restore(): void {
    if (this.#spare === null) return;
    mkdirSync(this.path, { recursive: true });
    const sizeOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.size;
    for (const name of readdirSync(this.#spare)) {
      const spare = join(this.#spare, name);
      if (sizeOf(join(this.path, name)) !== sizeOf(spare)) copyFileSync(spare, join(this.path, name));
    }
  }

  #pathsOf(name: string): string[] {
    return [this.#spare ?? [], this.path].flat().map((folder) => join(folder, name));
  }

  /** `onText` gets what is written. */
  openLog(id: string, hide: (text: string) => string, onText: (text: string) => void): RunLog {
    const name = this.nameFor('run', id);
    const path = this.write(name, '');
    const stream = (): ((text: string | null) => void) => {
      let rest = '';
      return (text) => {
        const all = rest + (text ?? '');
        const end = text === null || all.length > MAX_LINE_LENGTH ? all.length : all.lastIndexOf('\n') + 1;
        rest = all.slice(end);
        if (end === 0) return;
        const hidden = hide(all.slice(0, end));
        onText(hidden);
        try {
          for (const each of this.#pathsOf(name)) appendFileSync(each, hidden);
        } catch {
          // A full disk or a deleted folder must not end the drill, whose report still has the end of the output.
        }
      };
    };
    return { path, stream };
  }

  /** `needed`: the paths that the report names. */
  close(needed: readonly unknown[]): void {
    this.restore();
    if (this.#spare !== null) rmSync(this.#spare, { recursive: true, force: true });
    if (this.isKept) return;
    this.#remove((name) => !needed.includes(join(this.path, name)));
    if (readdirSync(this.path).length === 0) rmSync(this.path, { recursive: true });
  }

  #remove(isMeant: (name: string) => boolean): void {
    for (const name of readdirSync(this.path).filter(isMeant)) rmSync(join(this.path, name), { force: true });
  }
}
