/** All packages by their names. What several of them hold is made only once. */
import { platform, readNode } from './carried-node.ts';
import type { Files, Package } from './files.ts';
import { archive, tarball, wheel } from './formats.ts';
import { compileJava, embeddedKafkaJar, findClassPath, jar, javadocJar, sourcesJar } from './jars.ts';
import { labelledContainerfile } from './metadata.ts';
import { readRuntime } from './runtime.ts';

function once<Value>(make: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= make());
}

export const runtime = once(readRuntime);
export const java = once(compileJava);
const classPath = once(async () => findClassPath(await java()));
const node = once(readNode);
const withNode = async (): Promise<Files> => ({ ...runtime(), ...(await node()).files });

/** The packages that are the same on every system. */
export const PORTABLE = {
  tarball: once(tarball),
  wheel: once(() => wheel(runtime())),
  jar: once(async () => jar(runtime(), await java())),
  'embedded-kafka-jar': once(async () => {
    const { name, bytes } = await embeddedKafkaJar(await java());
    // Scripts find the launcher's jar as the only file that ends in -VERSION.jar.
    return { name: name.replace(/-(?=\d)/, '-v'), bytes };
  }),
  sources: once(() => sourcesJar('conclave-junit')),
  javadoc: once(async () => javadocJar('conclave-junit', await classPath())),
  'embedded-kafka-sources': once(() => sourcesJar('conclave-embedded-kafka')),
  'embedded-kafka-javadoc': once(async () => javadocJar('conclave-embedded-kafka', await classPath())),
  containerfile: () => Promise.resolve({ name: 'Containerfile', bytes: labelledContainerfile().bytes }),
};

export const PACKAGES = new Map<string, () => Promise<Package>>([
  ...Object.entries(PORTABLE),
  ['platform-wheel', async () => wheel(await withNode(), (await node()).wheelPlatform)],
  ['platform-jar', async () => jar(await withNode(), await java(), { suffix: `-${platform}` })],
  ['archive', async () => archive(await withNode())],
]);
