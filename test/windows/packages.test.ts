/**
 * `npm run package` on Windows, in Wine.
 * @proof It packs Node itself, and runs npm and Maven.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unzipSync } from 'fflate';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { download } from '../support/project/downloads.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import { runInWine, toWindowsPath, windowsJdk, windowsNode, windowsSuite } from '../support/windows/wine.ts';

const MAVEN = '3.9.11';
const LOADER = 'plexus-classworlds-2.9.0.jar';

const windows = windowsSuite('packages on Windows');
const { test } = windows;

/** Writes the packages into `folder`, and resolves to their paths in the order of their file names. */
async function pack(node: string, folder: string, names: string[], options = {}): Promise<string[]> {
  const out = join(folder, 'out & more');
  const words = ['src/build/package/main.ts', '--out', toWindowsPath(out), ...names];
  const { status, stderr } = await runInWine(node, words, { cwd: fileURLToPath(repositoryRoot), ...options });
  assert.is(status, 0, stderr);
  return readdirSync(out).map((name) => join(out, name));
}

const pathsIn = (zip: string): string[] => Object.keys(unzipSync(readFileSync(zip))).sort();

test('the tarball and the wheel hold the same files as those from Linux', async (folder) => {
  const [tarball = '', wheel = ''] = await pack(await windowsNode(), folder, ['tarball', 'wheel']);
  const list = async (path: string): Promise<string[]> =>
    (await runProgram(folder, 'tar', ['tf', path])).stdout.split('\n').sort();
  assert.equal(await list(tarball), await list(await packed('tarball')));
  assert.equal(pathsIn(wheel), pathsIn(await packed('wheel')));
});

test('the command of the archive runs with no Node on PATH', async (folder) => {
  // The Node from npm comes without the licence that an installation has beside it.
  cpSync(await windowsNode(), join(folder, 'node.exe'));
  writeFileSync(join(folder, 'LICENSE'), 'The licence of Node.');
  const [archive = '', wheel = ''] = await pack(join(folder, 'node.exe'), folder, ['archive', 'platform-wheel']);
  assert.match(wheel, /-py3-none-win_amd64\.whl$/);
  await runProgram(folder, 'unzip', ['-q', archive, '-d', 'unpacked']);
  const bin = join(folder, 'unpacked', ...readdirSync(join(folder, 'unpacked')), 'bin');
  const place = { cwd: folder, path: [bin], withoutNode: true };
  const { status, stdout, stderr } = await runInWine('cmd.exe', ['/c', 'conclave', 'simulate', '--seeds', '1'], place);
  assert.is(status, 0, stdout + stderr);
  assert.match(stdout, 'seed');
});

test('Maven for Windows writes a jar with the same files as that from Linux', async (folder) => {
  const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack';
  const artifact = `-Dartifact=org.apache.maven:apache-maven:${MAVEN}:zip:bin`;
  const maven = await download(`maven-${MAVEN}`, ['mvn', '-q', goal, artifact, '-DoutputDirectory=.']);
  const bin = join(maven, `apache-maven-${MAVEN}/bin`);
  // Java in Wine stays offline, so this Maven first fetches its plugins on Linux.
  const sources = fileURLToPath(new URL('src/launchers/jvm', repositoryRoot));
  await runProgram(sources, 'sh', [join(bin, 'mvn'), '-q', `-Doutput=${join(folder, 'target')}`, 'process-resources']);
  const fromLinux = pathsIn(await packed('jar'));
  // Wine's cmd.exe finds no file by a pattern in quotes, as Maven's own mvn.cmd needs. This one starts the same class.
  const home = toWindowsPath(dirname(bin));
  const command = [
    `@"${toWindowsPath(await windowsJdk())}" -XX:TieredStopAtLevel=1 -classpath "${home}\\boot\\${LOADER}"`,
    `"-Dclassworlds.conf=${home}\\bin\\m2.conf" "-Dmaven.home=${home}" -Dmaven.multiModuleProjectDirectory=.`,
    `"-Dmaven.repo.local=${toWindowsPath(join(homedir(), '.m2/repository'))}"`,
    'org.codehaus.plexus.classworlds.launcher.Launcher --offline -Dmaven.compiler.release=24 %*',
  ];
  writeFileSync(join(folder, 'mvn.cmd'), `${command.join(' ')}\r\n`);
  const [jar] = await pack(await windowsNode(), folder, ['jar'], { path: [folder] });
  assert.equal(pathsIn(must(jar, 'it is written')), fromLinux);
});

windows.run();
