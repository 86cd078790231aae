/** The runtime: the built program with the packages that it loads. It is the same in each wheel, jar and archive. */
import { readFileSync } from 'node:fs';
import { below, read, readFolder, text, type Files } from './files.js';
import { readManifest } from './manifest.js';

interface Lock {
  readonly packages: Readonly<Record<string, { dev?: boolean; optional?: boolean }>>;
}

const SOURCES = [
  'LICENSE',
  'src/cli/sample-topics.yaml',
  'bench/kafka/Loads.java',
  'bench/kafka/Cycle.java',
  'bench/kafka/Suite.java',
];
const PROGRAM = /\.([cm]?js|json)$/;
const LICENCE = /(^|\/)(licen[cs]e|notice|copying)[^/]*$/i;
const NOT_LOADED = /(^|\/)(node_modules|tests?|docs|examples?|benchmarks?|\.[^/]+)\//;

export function readRuntime(): Files {
  const manifest = readManifest();
  const excluded = manifest.files.map((pattern) => pattern.replace('/**/*.js', ''));
  const isLeftOut = (path: string): boolean =>
    /\.(d\.ts|map)$/.test(path) || excluded.some((pattern) => `!${path}`.startsWith(`${pattern}/`));
  const built = manifest.files
    .filter((pattern) => pattern.startsWith('dist/'))
    .map((folder) =>
      below(
        folder,
        readFolder(folder, (path) => !isLeftOut(`${folder}/${path}`)),
      ),
    );
  return {
    'package.json': text(JSON.stringify(manifest, null, 2)),
    ...Object.fromEntries(SOURCES.map((path) => [path, read(path)])),
    ...Object.fromEntries([...built, ...readDependencies()].flatMap((files) => Object.entries(files))),
  };
}

/** Reads the runtime dependencies, without the optional ones, which are native modules. */
function readDependencies(): Files[] {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as Lock;
  const isWanted = (path: string): boolean => (PROGRAM.test(path) || LICENCE.test(path)) && !NOT_LOADED.test(path);
  return Object.entries(packages)
    .filter(([folder, { dev, optional }]) => folder !== '' && !dev && !optional)
    .map(([folder]) => below(folder, readFolder(folder, isWanted)));
}
