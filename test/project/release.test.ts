/** The names that follow from the repository's address, the dry run of a release without one, and the workflows. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unzipSync } from 'fflate';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { must } from '../../src/base/errors/assert.ts';
import { goModule, mavenGroup, parseAddress } from '../../src/build/package/address.ts';
import { archive } from '../../src/build/package/formats.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const test = suite('release');
const folder = mkdtempSync(join(tmpdir(), 'conclave-release-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const project = (path: string): string => must(readProjectFile(path), path);

/** A few files of the checkout as git writes them on Windows, with or without an address. */
function writeCheckout(repository?: string): void {
  for (const path of ['src/build/Containerfile', 'src/build/package/conclave.sh']) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), project(path).replaceAll(/\r?\n/g, '\r\n'));
  }
  const manifest = JSON.parse(project('package.json')) as object;
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, repository }));
}

function run(program: string, ...words: string[]): { status: number | null; stdout: string; stderr: string } {
  const path = fileURLToPath(new URL(`src/build/package/${program}`, repositoryRoot));
  const env = { HOME: join(folder, 'home'), USERPROFILE: join(folder, 'home') };
  return spawnSync(process.execPath, [path, ...words], { cwd: folder, env, encoding: 'utf8' });
}

test('each form of an address gives the same page', () => {
  for (const form of [
    'https://github.com/Made-Up/nothing',
    'https://GitHub.com/Made-Up/nothing/',
    'git+https://github.com/Made-Up/nothing.git',
    'git+ssh://git@github.com/Made-Up/nothing.git',
    'git@github.com:Made-Up/nothing.git',
    'github:Made-Up/nothing',
    'Made-Up/nothing',
  ]) {
    const { url, remote } = parseAddress(form);
    assert.is(url, 'https://github.com/Made-Up/nothing', form);
    assert.is(remote, form.includes('@') ? 'git@github.com:Made-Up/nothing.git' : `${url}.git`);
  }
});

test('an address that would give wrong names, or put a password into the packages, is refused', () => {
  const wrong = ['', 'nothing', 'https://example.com/a', 'https://a:b@example.com/a/b', 'https://example.com:8443/a/b'];
  for (const form of [...wrong, 'https://example.com/a/../b', 'https://example.com/a/b#main']) {
    assert.throws(() => parseAddress(form), /must have the form https:\/\/HOST\/OWNER\/NAME/, form);
  }
});

test('the Maven group and the Go module follow from the host, the owner and the major version', () => {
  for (const [form, version, group, module] of [
    ['Made-Up/nothing', '0.1.0', 'io.github.made-up', 'github.com/Made-Up/nothing/conclavetest'],
    ['Made-Up/nothing', '2.0.0', 'io.github.made-up', 'github.com/Made-Up/nothing/conclavetest/v2'],
    ['gitlab:made-up/team/nothing', '1.0.0', 'io.gitlab.made-up', 'gitlab.com/made-up/team/nothing.git/conclavetest'],
    ['https://git.example.com/a/b', '1.0.0', 'com.example.git', 'git.example.com/a/b.git/conclavetest'],
  ] as const) {
    assert.equal([mavenGroup(parseAddress(form)), goModule(parseAddress(form), version)], [group, module]);
  }
});

test('without an address and secrets, a release names all that is missing and does nothing', () => {
  writeCheckout();
  for (const words of [[], ['--publish']]) {
    const { status, stdout } = run('release/main.ts', ...words);
    assert.is(status, 1);
    for (const name of ['"repository"', 'NPM_TOKEN', 'PYPI_TOKEN', 'CENTRAL_PASSWORD', 'GPG_PRIVATE_KEY', 'GH_TOKEN']) {
      assert.match(stdout, `Missing: ${name}`);
    }
    assert.match(stdout, /Missing: the program twine, for pypi\n[^]*Nothing was published/);
  }
  assert.not.match(run('release/main.ts', 'go').stdout, 'TOKEN');
  assert.match(run('release/main.ts', 'cpan').stderr, /^Unknown target "cpan"\.\nUsage: /);
});

test('the labels of the image name the address only if there is one, and ~ is the home folder', () => {
  const labelsWith = (repository?: string): string => {
    writeCheckout(repository);
    assert.is(run('main.ts', '--out', '~/packages', 'containerfile').status, 0);
    return readFileSync(join(folder, 'home/packages/Containerfile'), 'utf8');
  };
  assert.not.match(labelsWith(), /image\.(source|url)|\r/);
  assert.match(
    labelsWith('https://example.com/a/b'),
    'LABEL org.opencontainers.image.source="https://example.com/a/b"',
  );
  assert.not.ok(readdirSync(folder).includes('~'));
});

test('the command of the archive has the line ends of its system, whatever those of the clone are', async () => {
  writeCheckout();
  const before = process.cwd();
  process.chdir(folder);
  const { bytes } = await archive({}).finally(() => process.chdir(before));
  const [, command] = Object.entries(unzipSync(bytes)).find(([path]) => path.endsWith('/bin/conclave')) ?? [];
  assert.match(Buffer.from(must(command, 'it is there')).toString(), /^#!\/bin\/sh\n[^\r]*$/);
});

test('the workflow publishes only when asked to, and after the tests on three systems', () => {
  interface Job {
    uses?: string;
    needs?: string[];
    if?: string;
  }
  const { jobs } = parse(project('.github/workflows/release.yaml')) as { jobs: Record<string, Job> };
  assert.is(jobs['test']?.uses, './.github/workflows/test.yaml');
  for (const name of ['publish', 'draft']) assert.equal(jobs[name]?.needs, ['test', 'package']);
  assert.is(jobs['publish']?.if, "github.event_name == 'workflow_dispatch'");
  assert.match(project('.github/workflows/test.yaml'), /runner: \[ubuntu-.*, macos-.*, windows-.*\]/);
  assert.match(project('.github/workflows/test.yaml'), /^ +- run: \.ci\/run$/m);
});

test.run();
