/**
 * The package as a user gets it: packed from the built files, and installed by npm into an empty folder. Packing does
 * not build, since the tests themselves run from the files that a build would replace.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { repositoryRoot } from './repository.js';
import { CERTIFICATES } from './test-process.js';

export interface InstalledPackage {
  /** The folder has its own package.json and node_modules. */
  folder: string;
  tarball: string;
  /** Paths in the package. */
  files: readonly string[];
  remove(): void;
}

export interface Output {
  stdout: string;
  stderr: string;
}

const TIMEOUT_MS = 300_000;
const limits = { killSignal: 'SIGKILL', maxBuffer: 1 << 26 } as const;
/** What the tests build with Go or Maven runs for seconds, so optimising it would cost more than it saves. */
const QUICK_BUILDS = {
  GOFLAGS: `${process.env['GOFLAGS'] ?? ''} -buildvcs=false '-gcflags=all=-N -l -dwarf=false' -ldflags=-w`,
  GOGC: '400',
  CGO_ENABLED: '0',
  MAVEN_OPTS: `${process.env['MAVEN_OPTS'] ?? ''} -XX:TieredStopAtLevel=1`,
};
const execute = promisify(execFile);

/** Rejects with the output if the program fails. */
export async function runProgram(
  folder: string,
  program: string,
  words: readonly string[],
  timeout = TIMEOUT_MS,
): Promise<Output> {
  const { FORCE_COLOR: _force, NODE_OPTIONS: _options, [CERTIFICATES]: certificates, ...environment } = process.env;
  if (certificates !== undefined) environment['NODE_EXTRA_CA_CERTS'] = certificates;
  try {
    return await execute(program, words, { ...limits, timeout, cwd: folder, env: { ...environment, ...QUICK_BUILDS } });
  } catch (error) {
    const { stdout = '', stderr = '', message } = error as Error & Partial<Output>;
    throw new Error(`${message.split('\n', 1)[0] ?? ''}\n${stdout}${stderr}`, { cause: error });
  }
}

export async function installPackage(): Promise<InstalledPackage> {
  const root = fileURLToPath(repositoryRoot);
  const folder = mkdtempSync(join(tmpdir(), 'conclave-package-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    const packing = ['pack', '--ignore-scripts', '--json', '--pack-destination', folder];
    const { stdout } = await runProgram(root, 'npm', packing);
    const [packed] = JSON.parse(stdout) as [{ filename: string; files: { path: string }[] }];
    const tarball = join(folder, packed.filename);
    writeFileSync(join(folder, 'package.json'), '{ "private": true }');
    await runProgram(folder, 'npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', tarball]);
    return { folder, tarball, files: packed.files.map(({ path }) => path), remove };
  } catch (error) {
    remove();
    throw error;
  }
}
