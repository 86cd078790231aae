/** The layout of the tarball, the wheels and the archive. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onWindows } from '../../base/platform/system.ts';
import { platform } from './carried-node.ts';
import { listContents } from './contents.ts';
import {
  below,
  digest,
  read,
  readFolder,
  readText,
  text,
  writeFolder,
  zip,
  type Files,
  type Package,
} from './files.ts';
import { readManifest } from './manifest.ts';
import { wheelMetadata } from './metadata.ts';
import { runTool, temporaryFolder } from './tools.ts';

/** Builds the npm tarball from a copy of the checkout, because its package.json must differ. */
export async function tarball(manifest = readManifest(), replaced: Files = {}): Promise<Package> {
  const folder = temporaryFolder();
  for (const path of listContents(manifest)) cpSync(path, join(folder, path));
  writeFolder(folder, { ...replaced, 'package.json': text(JSON.stringify(manifest, null, 2)) });
  await runTool('npm', ['pack', '--silent', '--dry-run=false', '--pack-destination=.'], { cwd: folder });
  const name = `${manifest.name.replace('@', '').replace('/', '-')}-${manifest.version}.tgz`;
  return { name, bytes: readFileSync(join(folder, name)) };
}

export async function wheel(runtime: Files, wheelPlatform = 'any'): Promise<Package> {
  const { version } = readManifest();
  const release = `conclave_kafka-${version}`;
  const tag = `py3-none-${wheelPlatform}`;
  const sources = readFolder('src/launchers/python/conclave', (path) => /\.(pyi?|typed)$/.test(path));
  const files = {
    ...below('conclave', { ...sources, ...below('runtime_files', runtime) }),
    ...below(`${release}.dist-info`, {
      METADATA: wheelMetadata(),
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
    ([path, { bytes }]) => `${path},sha256=${digest('sha256', bytes, 'base64url')},${bytes.length}`,
  );
  return { name: `${release}-${tag}.whl`, bytes: await zip({ ...files, [record]: text(...rows, `${record},,`) }) };
}

export async function archive(runtime: Files): Promise<Package> {
  const name = `conclave-${readManifest().version}-${platform}`;
  const command = onWindows
    ? {
        'bin/conclave.cmd': { bytes: Buffer.from(readText('src/build/package/conclave.cmd').replaceAll('\n', '\r\n')) },
      }
    : { 'bin/conclave': { bytes: Buffer.from(readText('src/build/package/conclave.sh')), isExecutable: true } };
  return { name: `${name}.zip`, bytes: await zip(below(name, { ...runtime, ...command })) };
}
