/** Prepares the small programs in `surroundings`, each of which uses one launcher from its package. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import '../../src/base/platform/build-if-stale.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

export const inRepository = (path: string): string => fileURLToPath(new URL(path, repositoryRoot));

export const sourceOf = (file: string): string => inRepository(`test/launchers/surroundings/${file}`);

/** What each program prints when it has succeeded. */
export const READ = /read tea at (http:\S+)/;

/** The programs name this folder in their options. */
export function writeSchemas(folder: string): void {
  mkdirSync(join(folder, 'schémas 日本'));
  writeFileSync(join(folder, 'schémas 日本/names-value.avsc'), '"string"');
}

/** Writes start.py and the package `conclave`. */
export async function preparePython(folder: string): Promise<void> {
  cpSync(sourceOf('start.py'), join(folder, 'start.py'));
  await runProgram(folder, 'python3', ['-m', 'zipfile', '--extract', await packed('wheel'), '.']);
}

/** Writes Start.class and conclave.jar. */
export async function prepareJava(folder: string): Promise<void> {
  cpSync(await packed('jar'), join(folder, 'conclave.jar'));
  const flags = ['-J-XX:TieredStopAtLevel=1', '--release', '25', '-encoding', 'UTF-8', '-cp', 'conclave.jar'];
  await runProgram(folder, 'javac', [...flags, '-d', '.', sourceOf('Start.java')]);
}

/** Writes the program start.exe, which has that name on every system. */
export async function prepareGo(folder: string, ...variables: string[]): Promise<void> {
  const module = inRepository('test/launchers/go');
  const build = ['go', 'build', '-o', join(folder, 'start.exe'), sourceOf('start.go')];
  await runProgram(module, 'env', [...variables, ...build]);
}
