/**
 * A whole release from a copy of the checkout with a made-up address, and each registry's own tools on the result.
 * Nothing leaves this machine: the registries are a mock, git pushes into a folder, `gh` only notes its arguments, and
 * `npm publish` is a dry run.
 * @proof It compiles the jars and their Javadoc, and runs Maven, Go, twine and gpg.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { unzipSync } from 'fflate';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.ts';
import { must } from '../../src/base/errors/assert.ts';
import { download, installWithPip } from '../support/project/downloads.ts';
import { buildTypes, listFiles, runProgram } from '../support/project/installed-package.ts';
import { MockRegistries } from '../support/registry/mock-registries.ts';
import { listTrackedFiles, readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const ADDRESS = 'https://github.com/Made-Up-Owner/no-such-repository';
const GROUP = 'io.github.made-up-owner';

const test = suite('a published release');
const root = fileURLToPath(repositoryRoot);
const folder = mkdtempSync(join(tmpdir(), 'conclave published '));
const checkout = join(folder, 'checkout');
const keyring = join(folder, 'keyring');
const registries = new MockRegistries();
const manifest = JSON.parse(must(readProjectFile('package.json'), 'it is there')) as { version: string };
const { version } = manifest;
const MODULE = `github.com/Made-Up-Owner/no-such-repository/conclavetest/v${Number.parseInt(version, 10)}`;
const variables: Record<string, string> = {
  GH_TOKEN: 'github-secret',
  GPG_PASSPHRASE: 'open sesame',
  GIT_ALLOW_PROTOCOL: 'file',
  GIT_CONFIG_COUNT: '1',
  GIT_CONFIG_KEY_0: `url.${join(folder, 'remote')}.insteadOf`,
  GIT_CONFIG_VALUE_0: ADDRESS,
  CALLS: join(folder, 'calls'),
};

const inFolder = (path: string): string => readFileSync(join(folder, path), 'utf8');
const gpg = (...words: string[]): Promise<string> => run(folder, 'gpg', '--homedir', keyring, '--batch', ...words);
const tags = (): Promise<string> => run(folder, 'git', '--git-dir=remote.git', 'tag');

async function run(cwd: string, ...words: string[]): Promise<string> {
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return (await runProgram(cwd, 'env', [...settings, ...words], 600_000)).stdout;
}

const release = (...words: string[]): Promise<string> =>
  run(checkout, process.execPath, 'src/build/package/release/main.ts', ...words);
const refusalOf = (...words: string[]): Promise<string> =>
  release(...words).then(
    () => 'it succeeded',
    (error: unknown) => (error as Error).message,
  );

function write(path: string, content: string | Uint8Array): void {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), content, { mode: 0o755 });
}

async function copyCheckout(): Promise<void> {
  const built = ['src', 'page', 'library', 'commonjs', 'threads', 'programs', 'types'].map((name) => `dist/${name}`);
  for (const path of [...must(listTrackedFiles(), 'this is a clone'), ...built]) {
    cpSync(join(root, path), join(checkout, path), { recursive: true });
  }
  for (const path of ['README.md', 'src/launchers/jvm/pom.xml', 'src/launchers/go/go.mod']) {
    write(`checkout/${path}`, inFolder(`checkout/${path}`).replaceAll('\n', '\r\n'));
  }
  write('checkout/package.json', JSON.stringify({ ...manifest, repository: ADDRESS }));
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
  const identity = '-c user.name=Owner -c user.email=owner@example.com';
  await run(checkout, 'sh', '-c', `git init && git add . && git ${identity} commit --no-gpg-sign -qm Release`);
}

test.before(async () => {
  await buildTypes();
  const twine = await installWithPip('twine==7.0.0');
  Object.assign(variables, await registries.start(), {
    PYTHONPATH: twine,
    PATH: [join(folder, 'bin'), join(twine, 'bin'), process.env['PATH']].join(delimiter),
  });
  const npm = must(findProgram('npm'), 'it runs the tests');
  const noting = (name: string): string => `#!/bin/sh\necho "${name} $*" >> "$CALLS"\n`;
  write('bin/npm', `${noting('npm')}[ "$1" = publish ] && set -- "$@" --dry-run\nexec "${npm}" "$@"\n`);
  write('bin/gh', `${noting('gh')}echo '[]'\n`);
  write(`platforms/conclave-${version}-win32-x64.zip`, 'an archive');
  write('platforms/conclave-0.0.1-win32-x64.zip', 'an old archive');
  await copyCheckout();
  await run(folder, 'git', 'init', '--bare', 'remote.git');
  symlinkSync('remote.git', join(folder, 'remote'));
  mkdirSync(keyring, { mode: 0o700 });
  const unlocking = ['--pinentry-mode', 'loopback', '--passphrase', 'open sesame'];
  await gpg(...unlocking, '--quick-generate-key', 'Owner <owner@example.com>', 'ed25519');
  variables['GPG_PRIVATE_KEY'] = await gpg(...unlocking, '--armor', '--export-secret-keys');
});
test.after(async () => {
  registries.stop();
  await runProgram(folder, 'gpgconf', ['--homedir', keyring, '--kill', 'gpg-agent']);
  rmSync(folder, { recursive: true, force: true });
});

test('a dry run lists the uploads and makes none', async () => {
  const listed = await release('pypi', 'npm', 'go');
  assert.match(listed, `npm: publish conclave-kafka@${version} on npm`);
  assert.match(listed, `go: publish ${MODULE}@v${version} by pushing the tag conclavetest/v${version}`);
  assert.equal([registries.wheels, await tags()], [[], '']);
  assert.not.match(inFolder('calls'), 'npm publish');
});

test("a stranger's name on npm, or a bundle that Central refuses, stops a release before anything is public", async () => {
  registries.npmOwner = 'stranger';
  assert.match(await refusalOf('--publish', 'pypi', 'npm'), /belongs to somebody else .* such as @owner\/conclave\./);
  registries.npmOwner = null;
  registries.centralState = 'FAILED';
  assert.match(await refusalOf('--publish', 'go', 'maven'), /refused the bundle:[^]*Namespace is not allowed/);
  registries.centralState = 'VALIDATED';
  assert.equal([registries.wheels, await tags(), registries.isOnCentral], [[], '', false]);
});

test('one command publishes everything, after twine has checked the wheel strictly', async () => {
  const printed = await release('--publish', '--platforms', join(folder, 'platforms'));
  assert.is(printed.match(/^Done: /gm)?.length, 5, printed);
  assert.equal(registries.wheels, [`conclave_kafka-${version}-py3-none-any.whl`]);
  assert.equal([await tags(), registries.isOnCentral], [`conclavetest/v${version}\n`, true]);
  assert.match(inFolder('calls'), /^npm publish .*conclave-kafka-[\d.]+\.tgz --access public/m);
  assert.match(
    inFolder('calls'),
    /^gh release upload .*-win32-x64\.zip .* SHA256SUMS\.asc\ngh release edit .* --draft=false/m,
  );
  assert.not.match(inFolder('calls'), 'conclave-0.0.1');
  assert.is(await run(checkout, 'git', 'status', '--porcelain'), '');
});

test('the files on GitHub keep their local names, and match their signed checksums', async () => {
  const files = join(checkout, 'dist/release/github');
  assert.match(await run(files, 'sha256sum', '--check', 'SHA256SUMS'), `conclave-${version}.tgz: OK`);
  await gpg('--verify', join(files, 'SHA256SUMS.asc'), join(files, 'SHA256SUMS'));
  const jar = unzipSync(readFileSync(join(files, `conclave-junit-${version}.jar`)));
  const pom = Buffer.from(must(jar['META-INF/maven/test.conclave/conclave-junit/pom.xml'], 'it is there')).toString();
  assert.match(pom, '<groupId>test.conclave</groupId>');
});

test('the wheel and the tarball name the address, and publint finds nothing', async () => {
  const wheel = unzipSync(readFileSync(join(checkout, 'dist/release/pypi', ...registries.wheels)));
  const metadata = must(wheel[`conclave_kafka-${version}.dist-info/METADATA`], 'it is there');
  assert.match(Buffer.from(metadata).toString(), `\nProject-URL: Source, ${ADDRESS}\n`);
  const tarball = join(checkout, `dist/release/npm/conclave-kafka-${version}.tgz`);
  await run(folder, process.execPath, join(root, 'node_modules/publint/src/cli.js'), tarball, '--strict');
  await run(folder, 'tar', 'xf', tarball, 'package/package.json', 'package/README.md');
  const { homepage, repository } = JSON.parse(inFolder('package/package.json')) as Record<string, unknown>;
  assert.equal([homepage, repository], [ADDRESS, { type: 'git', url: `git+${ADDRESS}.git` }]);
  const readme = inFolder('package/README.md');
  assert.match(readme, /In a new folder[^#]*\nnpm install --save-dev conclave@npm:conclave-kafka\n[^#]*CommonJS/);
  assert.not.match(readme, 'not on npm yet');
});

test('the bundle has what Maven Central requires: sources, Javadoc, checksums, signatures and metadata', async () => {
  for (const [path, bytes] of Object.entries(unzipSync(registries.bundle))) write(`maven/${path}`, bytes);
  for (const [artifact, type] of [
    ['conclave-junit', 'conclave/KafkaCluster'],
    ['conclave-embedded-kafka', 'org/springframework/kafka/test/EmbeddedKafkaKraftBroker'],
  ]) {
    const stem = join(folder, `maven/${GROUP.replaceAll('.', '/')}/${artifact}/${version}/${artifact}-${version}`);
    for (const file of ['.pom', '.jar', '-sources.jar', '-javadoc.jar'].map((end) => stem + end)) {
      await gpg('--verify', `${file}.asc`, file);
      for (const sum of ['md5', 'sha1']) {
        assert.is(readFileSync(`${file}.${sum}`, 'utf8'), createHash(sum).update(readFileSync(file)).digest('hex'));
      }
    }
    assert.ok(`${type}.java` in unzipSync(readFileSync(`${stem}-sources.jar`)));
    assert.ok(`${type}.html` in unzipSync(readFileSync(`${stem}-javadoc.jar`)));
    const pom = readFileSync(`${stem}.pom`, 'utf8');
    for (const name of ['name', 'description', 'url', 'licenses', 'developers', 'scm'])
      assert.match(pom, `\n  <${name}>`);
    assert.not.match(pom, /test\.conclave|<build>/);
  }
  assert.is(listFiles(join(folder, 'maven')).length, 48);
});

test('Maven resolves both artifacts from the bundle', async () => {
  // The plugin comes from the user's cache, and the made-up group stays out of it.
  const cache = pathToFileURL(join(homedir(), '.m2/repository')).href;
  const mirror = `<mirror><id>cache</id><mirrorOf>central</mirrorOf><url>${cache}</url></mirror>`;
  write('user/settings.xml', `<settings><mirrors>${mirror}</mirrors></settings>`);
  write(
    'user/pom.xml',
    `<project>
      <modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>user</artifactId><version>1</version>
      <repositories><repository>
        <id>bundle</id><url>${pathToFileURL(join(folder, 'maven')).href}</url>
        <releases><checksumPolicy>fail</checksumPolicy></releases>
      </repository></repositories>
      <dependencies><dependency>
        <groupId>${GROUP}</groupId><artifactId>conclave-embedded-kafka</artifactId><version>${version}</version>
      </dependency></dependencies>
    </project>`,
  );
  const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath';
  await run(
    join(folder, 'user'),
    'mvn',
    '-q',
    '-s',
    'settings.xml',
    '-Dmaven.repo.local=m2',
    goal,
    '-Dmdep.outputFile=path',
  );
  assert.match(inFolder('user/path'), /made-up-owner\/conclave-embedded-kafka\/.*made-up-owner\/conclave-junit\//);
});

test('Go fetches the module by its tag, and the sources keep their local path', async () => {
  write('gopher/go.mod', `module gopher\n\ngo 1.27\n\nrequire ${MODULE} v${version}\n`);
  write('gopher/main.go', `package main\n\nimport "${MODULE}"\n\nfunc main() { _ = conclavetest.Start }\n`);
  const settings = [
    'GOPROXY=direct',
    'GOSUMDB=off',
    'GOFLAGS=-mod=mod -modcacherw',
    `GOMODCACHE=${join(folder, 'go')}`,
  ];
  const go = (...words: string[]): Promise<string> => run(join(folder, 'gopher'), ...settings, 'go', ...words);
  const { Dir } = JSON.parse(await go('mod', 'download', '-json', MODULE)) as { Dir: string };
  assert.ok(existsSync(join(Dir, 'LICENSE')));
  await go('vet', '.');
  assert.match(inFolder('checkout/src/launchers/go/go.mod'), 'module conclave.test/conclavetest');
});

test('a second run leaves out what is published', async () => {
  registries.npmOwner = 'owner';
  registries.npmVersion = version;
  assert.is((await release('--publish', 'npm', 'go')).match(/^Done before: /gm)?.length, 2);
});

test('actionlint finds nothing in the workflows', async () => {
  const requirement = 'actionlint=1.7.12';
  const words = ['create', '--yes', '--prefix', './env', '--channel', 'conda-forge', requirement];
  await runProgram(root, join(await download(requirement, ['micromamba', ...words]), 'env/bin/actionlint'), []);
});

test.run();
