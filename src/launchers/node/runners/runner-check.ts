/** The launchers use private parts of their runners. If one has changed, tests must fail, not lose their isolation. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { invalid } from '../../../base/errors/errors.ts';

/** The expected `typeof` of each field. `array` is stricter than `object`, which includes null. */
export type Shape = Readonly<Record<string, 'array' | 'boolean' | 'function' | 'number' | 'object' | 'string' | 'any'>>;

export const OTHER_RUNNER_ADVICE =
  'In another runner, such as Mocha, call startCluster() once and cluster.clear() before each test. See "Other runners" in the guide to launchers. ' +
  'With a stateMachine, call startCluster() before each test, and stop() after it.';

export class RunnerCheck {
  readonly #nameRunner: () => string;
  readonly #tested: string;

  /** `nameRunner` returns the runner's name with its version. `tested` lists the versions that are known to work. */
  constructor(nameRunner: () => string, tested: string) {
    this.#nameRunner = nameRunner;
    this.#tested = tested;
  }

  error(problem: string): Error {
    return invalid(
      `Conclave cannot isolate tests in ${this.#nameRunner()}: ${problem}. ` +
        `This launcher is tested with ${this.#tested}. Use one of these, or update Conclave.`,
    );
  }

  /** `owner` names the object in the error. */
  expectShape(owner: string, object: unknown, shape: Shape): void {
    const fields = Object(object) as Record<string, unknown>;
    for (const [name, type] of Object.entries(shape)) {
      const fits = type === 'array' ? Array.isArray(fields[name]) : type === 'any' || typeof fields[name] === type;
      if (!(name in fields && fits)) throw this.error(`${owner}.${name} is missing or has changed`);
    }
  }

  expectCall(hook: string, wasCalled: boolean): void {
    if (!wasCalled) throw this.error(`the runner did not call ${hook}`);
  }
}

/** Looks beside the running program first, since the project may have another version, or none. */
export function installedVersionOf(name: string): string {
  const programs = process.argv.slice(1, 2).filter((path) => existsSync(path));
  const manifest = [...programs.map((path) => realpathSync(path)), resolve('package.json')]
    .flatMap((path) => createRequire(path).resolve.paths(name) ?? [])
    .map((folder) => join(folder, name, 'package.json'))
    .find((path) => existsSync(path));
  if (manifest === undefined) return '(version unknown)';
  return (JSON.parse(readFileSync(manifest, 'utf8')) as { version: string }).version;
}
