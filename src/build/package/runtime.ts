/** The runtime: the built program with the packages that it loads. It is the same in each wheel, jar and archive. */
import { readFileSync } from 'node:fs';
import { listContents } from './contents.ts';
import { below, read, readFolder, text, type Files } from './files.ts';
import { readManifest } from './manifest.ts';

interface Lock {
  readonly packages: Readonly<Record<string, { dev?: boolean; optional?: boolean }>>;
}

/** The manual with its pictures and recipes, and the types. Only npm's tarball has them. */
const DOCUMENTATION = /\.(md|png|d\.ts)$|^bench\/charts\/|^test\//;
const PROGRAM = /\.([cm]?js|json)$/;
const LICENCE = /(^|\/)(licen[cs]e|notice|copying)[^/]*$/i;
const NOT_LOADED = /(^|\/)(node_modules|tests?|docs|examples?|benchmarks?|\.[^/]+)\//;

export function readRuntime(): Files {
  const paths = listContents().filter((path) => !DOCUMENTATION.test(path));
  return {
    'package.json': text(JSON.stringify(readManifest(), null, 2)),
    ...Object.fromEntries(paths.map((path) => [path, read(path)])),
    ...Object.fromEntries(readDependencies().flatMap((files) => Object.entries(files))),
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
