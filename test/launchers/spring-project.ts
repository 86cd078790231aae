/** Runs the Maven projects in `jvm/spring`, `jvm/quarkus` and `jvm/testng` against the packed jars. */
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { lacks } from '../support/project/downloads.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const TIMEOUT_MS = 12 * 60_000;

/** Asserts that exactly this many tests run, and that they pass. `flags` are for Maven. */
export const passInSpring = (count: number, ...flags: string[]): Promise<void> => passIn('spring', count, flags);

export function passUnderRun(count: number, ...flags: string[]): Promise<void> {
  const conclave = fileURLToPath(builtFile('src/cli/main.js'));
  return passIn('spring', count, flags, [process.execPath, conclave, 'run', '--brokers=3', '--']);
}

/** Resolves with the plan of a drill for one fault in each test. */
export async function planInSpring(...flags: string[]): Promise<string | null> {
  const conclave = fileURLToPath(builtFile('src/cli/main.js'));
  return runIn('spring', flags, [
    process.execPath,
    conclave,
    'drill',
    '--plan',
    '--each-test',
    '--only=ack-lost',
    '--',
  ]);
}

export const passInQuarkus = (count: number): Promise<void> => passIn('quarkus', count, []);

export const runInTestNg = (): Promise<string | null> => runIn('testng', [], []);

/** `wrapper` is a command that runs Maven. */
async function passIn(
  project: string,
  count: number,
  flags: readonly string[],
  wrapper: readonly string[] = [],
): Promise<void> {
  const output = await runIn(project, flags, wrapper);
  if (output !== null)
    assert.match(output, new RegExp(`Tests run: ${count}, Failures: 0, Errors: 0, Skipped: 0$`, 'm'));
}

/** Null: there is no Maven. */
async function runIn(project: string, flags: readonly string[], wrapper: readonly string[]): Promise<string | null> {
  if (lacks('mvn', `the project jvm/${project}`)) return null;
  using temporary = mkdtempDisposableSync(join(tmpdir(), `conclave-${project}-`));
  const folder = temporary.path;
  cpSync(fileURLToPath(new URL(`test/launchers/jvm/${project}`, repositoryRoot)), folder, { recursive: true });
  const variables = [`XDG_CACHE_HOME=${folder}/cache`, 'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'];
  const jars = [`-Djar=${await packed('jar')}`, `-Dembedded=${await packed('embedded-kafka-jar')}`];
  const maven = ['mvn', '--batch-mode', 'test', ...jars, ...flags];
  const { stdout, stderr } = await runProgram(folder, 'env', [...variables, ...wrapper, ...maven], TIMEOUT_MS);
  return stdout + stderr;
}
