/** The packages as a user gets them: packed, and installed by npm into an empty folder, once per test run. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import '../../../src/base/platform/build-if-stale.ts';
import { eventually } from '../deadline.ts';
import { repositoryRoot } from './repository.ts';
import { CERTIFICATES, makePackagesFolder, PACKAGES } from '../runner/test-process.ts';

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

const PACKER = 'src/build/package/main.ts';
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

/** Fills a folder once per test run. The first test file that asks fills it, and the others wait. */
async function fillOnce(name: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  const folder = join((process.env[PACKAGES] ??= makePackagesFolder()), name);
  const written = `${folder}.written`;
  const failed = `${folder}.failed`;
  const isFirst = await mkdir(folder).then(
    () => true,
    () => false,
  );
  if (isFirst) {
    try {
      await fill(folder);
      writeFileSync(written, '');
    } catch (error) {
      writeFileSync(failed, '');
      throw error;
    }
  }
  await eventually(() => existsSync(written) || existsSync(failed), `the ${name} is written`, TIMEOUT_MS);
  if (existsSync(failed)) throw new Error(`Could not write the ${name}: the test that first asked for it says why.`);
  return folder;
}

const runScript = (...words: string[]): Promise<Output> =>
  runProgram(fileURLToPath(repositoryRoot), process.execPath, words);

/** Packages contain the declaration files, which `npm test` does not build. */
export async function buildTypes(): Promise<void> {
  await fillOnce('types', () => runScript('src/build/build.js', '--types'));
}

/** Resolves to the path of a package that `npm run package` has written. */
export async function packed(name: string): Promise<string> {
  await buildTypes();
  const folder = await fillOnce(name, (out) => runScript(PACKER, '--out', out, name));
  return join(folder, ...readdirSync(folder));
}

/** The portable packages. A test that needs only one is quicker with `packed`. */
export async function packages(): Promise<{ tarball: string; wheel: string; jar: string }> {
  const [tarball, wheel, jar] = await Promise.all([packed('tarball'), packed('wheel'), packed('jar')]);
  return { tarball, wheel, jar };
}

/** The paths of the files below a folder, in order. */
export function listFiles(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map(({ parentPath, name }) => relative(folder, join(parentPath, name))).sort();
}

/** Each caller gets its own copy of the folder into which npm has installed the package. */
export async function installPackage(): Promise<InstalledPackage> {
  const tarball = await packed('tarball');
  const original = await fillOnce('installation', (empty) => {
    writeFileSync(join(empty, 'package.json'), '{ "private": true }');
    return runProgram(empty, 'npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', tarball]);
  });
  const folder = mkdtempSync(join(tmpdir(), 'conclave-package-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    cpSync(original, folder, { recursive: true, verbatimSymlinks: true });
    return { folder, tarball, files: listFiles(join(folder, 'node_modules/conclave')), remove };
  } catch (error) {
    remove();
    throw error;
  }
}
