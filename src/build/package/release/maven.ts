/** The release on Maven Central: one bundle, which is a zip file with the layout of a Maven repository. */
import { mavenGroup } from '../address.ts';
import { below, digest, writeFolder, zip, type Content, type Files, type Package } from '../files.ts';
import { embeddedKafkaJar, jar, pom, type Artifact } from '../jars.ts';
import { java, PORTABLE, runtime } from '../list.ts';
import { readSettings } from '../manifest.ts';
import { isPublished, publishDeployment, stage } from './central-portal.ts';
import { sign } from './signing.ts';
import type { Target } from './target.ts';

function checksumsOf(files: Files): Files {
  const checksums: Record<string, Content> = {};
  for (const [path, { bytes }] of Object.entries(files)) {
    for (const algorithm of ['md5', 'sha1', 'sha256', 'sha512']) {
      checksums[`${path}.${algorithm}`] = { bytes: Buffer.from(digest(algorithm, bytes)) };
    }
  }
  return checksums;
}

async function makeBundle(group: string, version: string): Promise<Buffer> {
  const folderOf = (artifact: Artifact, jars: readonly Package[]): Files =>
    below(`${group.replaceAll('.', '/')}/${artifact}/${version}`, {
      [`${artifact}-${version}.pom`]: pom(artifact, group),
      ...Object.fromEntries(jars.map((each) => [each.name, each])),
    });
  const files = {
    ...folderOf('conclave-junit', [
      await jar(runtime(), await java(), { group }),
      await PORTABLE.sources(),
      await PORTABLE.javadoc(),
    ]),
    ...folderOf('conclave-embedded-kafka', [
      await embeddedKafkaJar(await java(), group),
      await PORTABLE['embedded-kafka-sources'](),
      await PORTABLE['embedded-kafka-javadoc'](),
    ]),
  };
  return zip({ ...(await sign(files)), ...checksumsOf(files) });
}

export const maven: Target = {
  variables: {
    CENTRAL_URL: "the address of Maven Central's Portal, on which you made the user token",
    CENTRAL_USERNAME: 'the name of that user token',
    CENTRAL_PASSWORD: 'the password of that user token',
    GPG_PRIVATE_KEY: 'the output of gpg --armor --export-secret-keys, for a key that is on a key server',
  },
  programs: ['gpg'],
  async prepare({ address, version }, folder) {
    const group = readSettings().publishedAs.mavenGroup ?? mavenGroup(address);
    const bytes = await makeBundle(group, version);
    writeFolder(folder, { 'bundle.zip': { bytes } });
    let deployment = '';
    return {
      summary: `publish ${group}:conclave-junit:${version} and conclave-embedded-kafka on Maven Central`,
      async check() {
        if (await isPublished(group, 'conclave-junit', version)) return false;
        deployment = await stage(bytes);
        return true;
      },
      publish: () => publishDeployment(deployment),
    };
  },
};
