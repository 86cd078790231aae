/** `npm run package -- [--out FOLDER] [NAME]...` writes the named packages, or all, and prints their paths. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { oneLine } from '../../printable.js';
import { platform, readNode } from './carried-node.js';
import type { Files } from './files.js';
import { archive, compileJava, embeddedKafkaJar, jar, tarball, wheel, type Package } from './formats.js';
import { readRuntime } from './runtime.js';

function once<Value>(make: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= make());
}

const [runtime, node, classes] = [once(readRuntime), once(readNode), once(compileJava)];
const withNode = async (): Promise<Files> => ({ ...runtime(), ...(await node()).files });

const PACKAGES = new Map<string, () => Promise<Package>>([
  ['tarball', tarball],
  ['wheel', () => wheel(runtime())],
  ['jar', async () => jar(runtime(), await classes())],
  ['embedded-kafka-jar', async () => embeddedKafkaJar(await classes())],
  ['platform-wheel', async () => wheel(await withNode(), (await node()).wheelPlatform)],
  ['platform-jar', async () => jar(await withNode(), await classes(), `-${platform}`)],
  ['archive', async () => archive(await withNode())],
]);
const USAGE = `Usage: npm run package -- [--out FOLDER] [${[...PACKAGES.keys()].join(' | ')}]...`;

const tell = (line: string): boolean => process.stderr.write(`${line}\n`);

function readArguments(): { names: string[]; folder: string } {
  try {
    const { values, positionals } = parseArgs({ allowPositionals: true, options: { out: { type: 'string' } } });
    const unknown = positionals.find((name) => !PACKAGES.has(name));
    if (unknown !== undefined) throw new Error(`There is no package "${unknown}".`);
    // npm runs a script at the top of the checkout, and notes where it was called.
    const folder = values.out === undefined ? 'dist/packages' : resolve(process.env['INIT_CWD'] ?? '.', values.out);
    return { names: positionals.length === 0 ? [...PACKAGES.keys()] : positionals, folder };
  } catch (error) {
    tell(`${oneLine((error as Error).message)}\n${USAGE}`);
    process.exit(2);
  }
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => process.exit(128 + constants.signals[signal])); // `exit` removes the temporary folders
}
const { names, folder } = readArguments();
const chosen = [...PACKAGES].filter(([name]) => names.includes(name));
const problems = new Set<string>();
tell(`Packing: ${chosen.map(([name]) => name).join(', ')}.`);
await Promise.all(
  chosen.map(async ([kind, make]) => {
    try {
      const { name, bytes } = await make();
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, name), bytes);
      tell(`Wrote the ${kind}: ${(bytes.length / 1e6).toFixed(1)} MB, after ${process.uptime().toFixed(1)} s.`);
      process.stdout.write(`${join(folder, name)}\n`);
    } catch (error) {
      tell(`Could not write the ${kind}.`);
      problems.add((error as Error).message);
    }
  }),
);
for (const problem of problems) tell(problem);
process.exitCode = problems.size === 0 ? 0 : 1;
