/**
 * Checks that pages and build files name the version of `package.json`, which is its one source. With `--write`, it
 * corrects them instead. Only the change log names other versions.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readManifest } from './manifest.ts';

const FOLDERS = ['.github', 'src', 'actors', 'test', 'bench'];
const CHECKED_FILE = /(\.md|\.ya?ml|\.gradle|\.kts|\.toml|pom\.xml|go\.mod|Containerfile)$/;
/** What stands before the version: in a file name, in Maven's or Go's coordinates, in a tag, and in the lock file. */
const PREFIXES = [
  String.raw`\bconclave[\w-]*?[-:@/ ]v?`,
  String.raw`<artifactId>conclave-(?:junit|embedded-kafka)</artifactId>\s*<version>`,
  String.raw`tag such as \x60?v`,
  String.raw`"name": "conclave",\s*"version": "`,
];
/** 0.0.0 is Go's placeholder for a module in a local folder. */
const NAMED_VERSION = new RegExp(String.raw`(?<=${PREFIXES.join('|')})(?!0\.0\.0)\d+\.\d+\.\d+(?!\.\d)`, 'g');

function listFiles(): string[] {
  const paths = FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)),
  );
  const isOwn = (path: string): boolean => !/[\\/](node_modules|target)[\\/]/.test(path);
  return ['README.md', 'package-lock.json', ...paths.filter((path) => CHECKED_FILE.test(path) && isOwn(path))];
}

const { version } = readManifest();
for (const path of listFiles()) {
  const text = readFileSync(path, 'utf8');
  const other = text.match(NAMED_VERSION)?.find((named) => named !== version);
  if (other === undefined) continue;
  if (process.argv.includes('--write')) writeFileSync(path, text.replace(NAMED_VERSION, version));
  else {
    process.stderr.write(`${path} names version ${other}, but package.json has ${version}. Run npm run generate.\n`);
    process.exitCode = 1;
  }
}
