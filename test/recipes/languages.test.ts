/**
 * The recipes that are projects of their own. Each is copied out of the installed package, and run as its page says.
 * The launchers' own tests run here too, since they need the same packages.
 * @proof npm packs and installs the package, and Python, Go, Maven and Jest run one after the other.
 * @first Together they take minutes.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { findFreePorts } from '../../bench/peers/free-ports.ts';
import { must } from '../../src/base/errors/assert.ts';
import { download, installWithPip, lacks } from '../support/project/downloads.ts';
import {
  installPackage,
  packed,
  runProgram,
  type InstalledPackage,
  type Output,
} from '../support/project/installed-package.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('recipes for other languages');
let place: InstalledPackage | undefined;

const here = (): InstalledPackage => must(place, 'it is installed before the first test');
const read = (folder: string, file: string): string => readFileSync(join(folder, file), 'utf8');
const pathWith = (...folders: string[]): string =>
  [...folders, join(here().folder, 'node_modules/.bin'), process.env['PATH']].join(delimiter);

test.before(async () => {
  place = await installPackage();
});
test.after(() => place?.remove());

function copyOf(recipe: string): string {
  const folder = join(here().folder, recipe);
  cpSync(join(here().folder, 'node_modules/conclave/test/recipes', recipe), folder, { recursive: true });
  return folder;
}

function testsOf(launcher: string): string {
  const folder = join(here().folder, 'launchers', launcher);
  cpSync(fileURLToPath(new URL(`test/launchers/${launcher}`, repositoryRoot)), folder, { recursive: true });
  return folder;
}

function shell(folder: string, line: string, ...variables: string[]): Promise<Output> {
  return runProgram(folder, 'env', [`PATH=${pathWith()}`, ...variables, 'sh', '-c', line]);
}

/** Installs the packages that `file` names into the cache, once for each content of that file. */
function packagesOf(folder: string, file: string, command: Parameters<typeof download>[1]): Promise<string> {
  const text = read(folder, file);
  const digest = createHash('sha256').update(text).update(command.join()).digest('hex').slice(0, 8);
  return download(`recipe-${command[0]}-${digest}`, command, { [file]: text });
}

test('pytest: the last step of the CI job, the README, the launcher, and two workers under conclave run', async () => {
  if (lacks('python3', 'a recipe')) return;
  const folder = copyOf('pytest');
  const own = testsOf('python');
  const wheel = join(here().folder, 'wheel');
  const plugins = ['pytest-xdist==3.9.0', 'pytest-timeout==2.4.0'];
  const packages = await installWithPip(...read(folder, 'requirements.txt').trim().split('\n'), ...plugins);
  await runProgram(folder, 'python3', ['-m', 'pip', 'install', '--no-index', '--target', wheel, await packed('wheel')]);
  const variables = [`PYTHONPATH=${wheel}:${packages}`, `PATH=${pathWith(join(wheel, 'bin'), join(packages, 'bin'))}`];
  const job = parse(read(copyOf('ci'), 'github-actions.yaml')) as { jobs: { test: { steps: { run?: string }[] } } };
  const readme = readCodeBlocks(read(join(here().folder, 'node_modules/conclave'), 'README.md'));
  const example = readme.find(({ language }) => language === 'python')?.code ?? '';
  writeFileSync(join(folder, 'test_readme.py'), example + example.replaceAll('def test_', 'def test_again_'));
  for (const [place, line, count] of [
    [folder, must(job.jobs.test.steps.at(-1)?.run, 'the job ends with a command'), 7],
    [own, 'pytest test_helpers.py test_isolation.py test_event_loop.py test_container.py test_reports.py', 30],
    [own, 'pytest test_manual.py', 8],
    [own, 'conclave run --nodes 1 --brokers 2 -- pytest test_borrowing.py', 1],
    [own, 'conclave run --nodes 1 --brokers 1 -- pytest -n 2 --dist each test_workers.py', 2],
  ] as const) {
    assert.match((await shell(place, line, ...variables)).stdout, ` ${count} passed in `);
  }
});

test('Go: the recipe and the launcher', async () => {
  if (lacks('go', 'a recipe')) return;
  const page = readCodeBlocks(read(join(here().folder, 'node_modules/conclave'), 'src/docs/start/go.md'));
  const install = must(
    page.find(({ code }) => code.includes('go mod edit')),
    'the page installs the module',
  ).code;
  // The package counts as installed globally.
  symlinkSync('.', join(here().folder, 'lib'));
  for (const folder of [copyOf('go'), testsOf('go')]) {
    const { stdout } = await shell(folder, `${install}go test -count=1 ./...`, `npm_config_prefix=${here().folder}`);
    assert.match(stdout, /^ok\s+\w+\s+[\d.]+s$/m);
    assert.not.match(read(folder, 'go.mod'), here().folder);
  }
});

test('the JVM: the recipe for JUnit, the launcher with two forks, and the recipe for Spring Boot', async () => {
  if (lacks('mvn', 'a recipe')) return;
  const install = `org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file -Dfile=${await packed('jar')}`;
  const variables = [
    `XDG_CACHE_HOME=${here().folder}/cache`,
    'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
  ];
  for (const [folder, line, count] of [
    [copyOf('junit'), `mvn ${install} test`, 1],
    [copyOf('java'), 'mvn test', 2],
    [testsOf('jvm'), 'mvn test -DforkCount=2', 19],
  ] as const) {
    const { stdout } = await shell(folder, line, ...variables);
    assert.match(stdout, new RegExp(`Tests run: ${count}, Failures: 0, Errors: 0, Skipped: 0\\S*$`, 'm'));
  }
});

test('NestJS, whose Jest loads the package as CommonJS', async () => {
  const folder = copyOf('nestjs');
  const install = ['npm', 'install', '--no-audit', '--no-fund', '--ignore-scripts'] as const;
  symlinkSync(join(await packagesOf(folder, 'package.json', install), 'node_modules'), join(folder, 'node_modules'));
  const { stderr } = await shell(folder, 'npm test', `TMPDIR=${folder}`);
  assert.match(stderr, /^Tests: +2 passed, 2 total$/m);
});

interface ComposeService {
  command: [string, ...string[]];
  environment: Record<string, string>;
  healthcheck: { test: ['CMD', ...string[]] };
}

/** There is no container: this machine stands for it, with free ports. */
test('the command, the variables and the health check of the compose file', async () => {
  const folder = copyOf('compose');
  const [internal = 0, host = 0, http = 0] = await findFreePorts(3);
  const ports: Record<string, number> = { 29092: internal, 9092: host, 7400: http };
  const text = read(folder, 'compose.yaml')
    .replace(/\b(?:29092|9092|7400)\b/g, (port) => String(ports[port]))
    .replace(/\$\{CONCLAVE_TOKEN:\?\}/, 'secret')
    .replaceAll(/(?<=\/\/)kafka|0\.0\.0\.0/g, '127.0.0.1');
  const { command, environment, healthcheck } = (parse(text) as { services: { kafka: ComposeService } }).services.kafka;
  cpSync(here().tarball, join(folder, 'conclave.tgz'));
  const variables = Object.entries({
    ...environment,
    PATH: pathWith(join(folder, 'bin')),
    npm_config_prefix: folder,
    npm_config_prefer_offline: 'true',
  }).map(([name, value]) => `${name}=${value}`);
  const service = spawn('env', [...variables, ...command], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(service, 'exit');
  try {
    const check = healthcheck.test.slice(1).join(' ');
    const waiting = shell(folder, `${check} --exit-when-healthy --timeout 4m`, ...variables);
    await Promise.race([waiting, exited.then(() => assert.unreachable('the service has ended'))]);
    for (const [name, port] of [
      ['127.0.0.1', internal],
      ['localhost', host],
    ] as const) {
      const admin = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING }).admin();
      const { brokers } = await admin.describeCluster();
      const topics = await admin.listTopics();
      await admin.disconnect();
      assert.equal([brokers, topics], [[{ nodeId: 1, host: name, port }], ['orders']]);
    }
  } finally {
    service.kill();
    await exited;
  }
});

test.run();
