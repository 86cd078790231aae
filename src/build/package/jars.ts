/** The jars of both Maven artifacts: classes, sources and Javadoc, and their POMs. */
import { cpSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import {
  digest,
  only,
  read,
  readFolder,
  readText,
  text,
  zip,
  type Content,
  type Files,
  type Package,
} from './files.ts';
import { readAddress, readManifest } from './manifest.ts';
import { runTool, temporaryFolder } from './tools.ts';

export type Artifact = 'conclave-junit' | 'conclave-embedded-kafka';

export interface CompiledJava {
  /** Maven's copy of the project. */
  readonly folder: string;
  /** The compiled classes, with the resources. */
  readonly classes: Files;
}

/** The group of a jar that is installed from its file. */
const LOCAL_GROUP = 'test.conclave';
const JVM = 'src/launchers/jvm';
const POMS: Readonly<Record<Artifact, string>> = {
  'conclave-junit': `${JVM}/pom.xml`,
  'conclave-embedded-kafka': `${JVM}/embedded-kafka/META-INF/maven/${LOCAL_GROUP}/conclave-embedded-kafka/pom.xml`,
};
const ADVICE =
  'The jars need Maven 3.10 and a JDK of version 25 or later on PATH. ' +
  'To leave them out: npm run package -- tarball wheel platform-wheel archive';

/**
 * Assigns a file to an artifact. The embedded broker's classes replace Spring's, so only a project that asks for that
 * may get them.
 */
const artifactOf = (path: string): Artifact =>
  /^(org|conclave\/embedded)\//.test(path) ? 'conclave-embedded-kafka' : 'conclave-junit';
const partOf = (artifact: Artifact, files: Files): Files => only(files, (path) => artifactOf(path) === artifact);
const readSources = (artifact: Artifact): Files => partOf(artifact, readFolder(`${JVM}/src/main/java`));

function runJavaTool(...call: Parameters<typeof runTool>): Promise<string> {
  return runTool(...call).catch((error: unknown) => {
    throw new Error(`${(error as Error).message}\n${ADVICE}`);
  });
}

/** Maven works on a copy, so that it leaves nothing among the sources. */
export async function compileJava(): Promise<CompiledJava> {
  const folder = temporaryFolder();
  for (const path of ['pom.xml', 'src/main']) cpSync(join(JVM, path), join(folder, path), { recursive: true });
  await runJavaTool('mvn', ['--batch-mode', '--quiet', 'compile'], { cwd: folder });
  return { folder, classes: readFolder(join(folder, 'target/classes')) };
}

/** Resolves to the class path of the compiled classes and their libraries. */
export async function findClassPath({ folder }: CompiledJava): Promise<string> {
  const words = ['--batch-mode', '--quiet', 'dependency:build-classpath', '-Dmdep.outputFile=libraries'];
  await runJavaTool('mvn', words, { cwd: folder });
  return [join(folder, 'target/classes'), readFileSync(join(folder, 'libraries'), 'utf8')].join(delimiter);
}

const element = (name: string, value: string): string =>
  `<${name}>${value.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</${name}>`;

/** The POM for users: that of the sources without its build, and with what Maven Central asks for. */
export function pom(artifact: Artifact, group = LOCAL_GROUP): Content {
  const { version, author, license, homepage = '' } = readManifest();
  const url = readAddress()?.url;
  const details = [`<licenses><license>${element('name', license)}</license></licenses>`];
  if (url !== undefined) {
    const connections = ['connection', 'developerConnection'].map((name) => element(name, `scm:git:${url}.git`));
    details.push(
      element('url', homepage),
      `<developers><developer>${element('name', author)}${element('url', url)}</developer></developers>`,
      `<scm>${connections.join('')}${element('tag', `v${version}`)}${element('url', url)}</scm>`,
    );
  }
  const xml = readText(POMS[artifact])
    .replace(/ *<build>[^]*<\/build>\n/, '')
    .replaceAll(element('groupId', LOCAL_GROUP), element('groupId', group))
    .replaceAll(/(?<=<artifactId>conclave-[\w-]+<\/artifactId>\s*<version>)[^<]+/g, version)
    .replace('</description>', (end) => [end, ...details].join('\n  '));
  return text(xml.trimEnd());
}

async function pack(artifact: Artifact, suffix: string, files: Files): Promise<Package> {
  const opening = { 'META-INF/MANIFEST.MF': text('Manifest-Version: 1.0'), 'META-INF/LICENSE': read('LICENSE') };
  return { name: `${artifact}-${readManifest().version}${suffix}.jar`, bytes: await zip({ ...opening, ...files }) };
}

export async function jar(
  runtime: Files,
  { classes }: CompiledJava,
  { suffix = '', group = LOCAL_GROUP } = {},
): Promise<Package> {
  const bytes = await zip(runtime);
  return pack('conclave-junit', suffix, {
    'META-INF/MANIFEST.MF': text('Manifest-Version: 1.0', 'Automatic-Module-Name: conclave'),
    [`META-INF/maven/${group}/conclave-junit/pom.xml`]: pom('conclave-junit', group),
    ...partOf('conclave-junit', classes),
    'conclave/runtime.sha256': { bytes: Buffer.from(digest('sha256', bytes)) },
    'conclave/runtime.zip': { bytes, isCompressed: true },
  });
}

export function embeddedKafkaJar({ classes }: CompiledJava, group = LOCAL_GROUP): Promise<Package> {
  return pack('conclave-embedded-kafka', '', {
    [`META-INF/maven/${group}/conclave-embedded-kafka/pom.xml`]: pom('conclave-embedded-kafka', group),
    ...readFolder(`${JVM}/embedded-kafka`, (path) => !path.endsWith('/pom.xml')),
    ...partOf('conclave-embedded-kafka', classes),
  });
}

export const sourcesJar = (artifact: Artifact): Promise<Package> => pack(artifact, '-sources', readSources(artifact));

export async function javadocJar(artifact: Artifact, classPath: string): Promise<Package> {
  const folder = temporaryFolder();
  const words = ['-quiet', '-notimestamp', '-Xdoclint:none', '-encoding', 'UTF-8', '-d', folder];
  // As an argument, the class path would be too long for Windows.
  const place = { cwd: `${JVM}/src/main/java`, variables: { CLASSPATH: classPath } };
  await runJavaTool('javadoc', [...words, ...Object.keys(readSources(artifact))], place);
  return pack(artifact, '-javadoc', readFolder(folder));
}
