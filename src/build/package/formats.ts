/** The layout of each kind of package. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { platform } from './carried-node.js';
import { below, read, readFolder, text, zip, type Files } from './files.js';
import { readManifest } from './runtime.js';
import { runTool, temporaryFolder } from './tools.js';

export interface Package {
  readonly name: string;
  readonly bytes: Buffer;
}

const JVM = 'src/launchers/jvm';
const JVM_ADVICE =
  'The jars need Maven and a JDK of version 17 or later (apt-get install maven default-jdk-headless, or brew install ' +
  'maven). To leave them out: npm run package -- tarball wheel platform-wheel archive';

const sha256 = (bytes: Buffer, encoding: 'hex' | 'base64url'): string =>
  createHash('sha256').update(bytes).digest(encoding);

/** npm packs a copy of the checkout, because the package.json in it must differ. */
export async function tarball(): Promise<Package> {
  const [folder, manifest] = [temporaryFolder(), readManifest()];
  const named = manifest.files.map((pattern) => pattern.replace(/\/\*.*/, '')).filter((path) => existsSync(path));
  for (const path of new Set(['README.md', 'LICENSE', ...named])) {
    cpSync(path, join(folder, path), { recursive: true, filter: (source) => !source.endsWith('.map') });
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  await runTool('npm', ['pack', '--silent', '--pack-destination=.'], folder);
  const name = `conclave-${manifest.version}.tgz`;
  return { name, bytes: readFileSync(join(folder, name)) };
}

export async function wheel(runtime: Files, wheelPlatform = 'any'): Promise<Package> {
  const { version, description, license } = readManifest();
  const [release, tag] = [`conclave_kafka-${version}`, `py3-none-${wheelPlatform}`];
  const sources = readFolder('src/launchers/python/conclave', (path) => /\.(pyi?|typed)$/.test(path));
  const files = {
    ...below('conclave', { ...sources, ...below('runtime_files', runtime) }),
    ...below(`${release}.dist-info`, {
      METADATA: text(
        ...['Metadata-Version: 2.1', 'Name: conclave-kafka', `Version: ${version}`, `Summary: ${description}`],
        ...[`License: ${license}`, 'Classifier: Framework :: Pytest', 'Requires-Python: >=3.10'],
      ),
      WHEEL: text(
        'Wheel-Version: 1.0',
        'Generator: conclave',
        `Root-Is-Purelib: ${wheelPlatform === 'any'}`,
        `Tag: ${tag}`,
      ),
      'entry_points.txt': text(
        ...['[console_scripts]', 'conclave = conclave.runtime:main'],
        ...['[pytest11]', 'conclave = conclave.pytest_plugin'],
      ),
      LICENSE: read('LICENSE'),
    }),
  };
  const record = `${release}.dist-info/RECORD`;
  const rows = Object.entries(files).map(
    ([path, { bytes }]) => `${path},sha256=${sha256(bytes, 'base64url')},${bytes.length}`,
  );
  return { name: `${release}-${tag}.whl`, bytes: await zip({ ...files, [record]: text(...rows, `${record},,`) }) };
}

/** Resolves to the classes and resources. Maven works on a copy, so that it leaves nothing among the sources. */
export async function compileJava(): Promise<Files> {
  const folder = temporaryFolder();
  for (const path of ['pom.xml', 'src/main']) cpSync(join(JVM, path), join(folder, path), { recursive: true });
  await runTool('mvn', ['--batch-mode', '--quiet', 'compile'], folder).catch((error: unknown) => {
    throw new Error(`${(error as Error).message}\n${JVM_ADVICE}`);
  });
  return readFolder(join(folder, 'target/classes'));
}

/** These replace classes of Spring, so only a project that asks for that may get them. */
const isOfEmbeddedKafka = (path: string): boolean => /^(org|conclave\/embedded)\//.test(path);

const classesWhere = (classes: Files, isWanted: (path: string) => boolean): Files =>
  Object.fromEntries(Object.entries(classes).filter(([path]) => isWanted(path)));

export async function embeddedKafkaJar(classes: Files): Promise<Package> {
  const files = {
    'META-INF/MANIFEST.MF': text('Manifest-Version: 1.0'),
    'META-INF/LICENSE': read('LICENSE'),
    ...readFolder(`${JVM}/embedded-kafka`),
    ...classesWhere(classes, isOfEmbeddedKafka),
  };
  return { name: `conclave-embedded-kafka-${readManifest().version}.jar`, bytes: await zip(files) };
}

export async function jar(runtime: Files, classes: Files, suffix = ''): Promise<Package> {
  const { version } = readManifest();
  const bytes = await zip(runtime);
  const files = {
    'META-INF/MANIFEST.MF': text('Manifest-Version: 1.0', 'Automatic-Module-Name: conclave'),
    'META-INF/LICENSE': read('LICENSE'),
    'META-INF/maven/test.conclave/conclave-junit/pom.xml': read(`${JVM}/pom.xml`),
    ...classesWhere(classes, (path) => !isOfEmbeddedKafka(path)),
    'conclave/runtime.sha256': { bytes: Buffer.from(sha256(bytes, 'hex')) },
    'conclave/runtime.zip': { bytes, isCompressed: true },
  };
  return { name: `conclave-junit-${version}${suffix}.jar`, bytes: await zip(files) };
}

export async function archive(runtime: Files): Promise<Package> {
  const name = `conclave-${readManifest().version}-${platform}`;
  const command =
    process.platform === 'win32'
      ? { 'bin/conclave.cmd': read('src/build/package/conclave.cmd') }
      : { 'bin/conclave': { ...read('src/build/package/conclave.sh'), isExecutable: true } };
  const go = below('src/launchers/go', readFolder('src/launchers/go'));
  return { name: `${name}.zip`, bytes: await zip(below(name, { ...runtime, ...command, ...go })) };
}
