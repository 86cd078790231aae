/**
 * `npm run release -- [--publish] [--platforms FOLDER] [TARGET]...` writes what each target gets into `dist/release`,
 * and lists the uploads and what is missing for them. Only with `--publish` does it make them.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Address } from '../address.ts';
import { readOrExit, resolveFolder, tell } from '../command.ts';
import { readFolder, type Files } from '../files.ts';
import { readAddress, readManifest } from '../manifest.ts';
import { runTool } from '../tools.ts';
import { github } from './github.ts';
import { go } from './go.ts';
import { maven } from './maven.ts';
import { npm } from './npm.ts';
import { pypi } from './pypi.ts';
import { variable, type Release, type Target, type Upload } from './target.ts';

/** PyPI comes first, since only an upload shows whether it takes the token and the name. */
const TARGETS: Readonly<Record<string, Target>> = { pypi, npm, go, github, maven };
const USAGE = `Usage: npm run release -- [--publish] [--platforms FOLDER] [${Object.keys(TARGETS).join(' | ')}]...`;
const FOLDER = 'dist/release';

type Chosen = readonly (readonly [string, Target])[];

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

const { values, positionals } = readOrExit(USAGE, () => {
  const options = {
    publish: { type: 'boolean' },
    'dry-run': { type: 'boolean' },
    platforms: { type: 'string' },
  } as const;
  const parsed = parseArgs({ allowPositionals: true, options });
  const unknown = parsed.positionals.find((name) => !Object.hasOwn(TARGETS, name));
  if (unknown !== undefined) throw new Error(`Unknown target "${unknown}".`);
  return parsed;
});

function chooseTargets(address: Address | null): Chosen {
  const hasGithub = address === null || address.host === 'github.com';
  if (!hasGithub && positionals.includes('github')) throw new Error('The repository is not on GitHub.');
  return Object.entries(TARGETS).filter(([name]) =>
    positionals.length === 0 ? hasGithub || name !== 'github' : positionals.includes(name),
  );
}

async function findMissing(targets: Chosen, address: Address | null): Promise<string[]> {
  const missing = address === null ? ['"repository" in package.json: the public address of the repository'] : [];
  if (!/^\d+\.\d+\.\d+$/.test(readManifest().version)) missing.push('"version" in package.json: three numbers');
  const changes = await runTool('git', ['status', '--porcelain']).catch(() => null);
  if (changes !== '') missing.push('a git clone in which all changes are committed');
  for (const [name, { variables, programs }] of targets) {
    for (const [key, meaning] of Object.entries(variables)) {
      if (variable(key) === '') missing.push(`${key}, for ${name}: ${meaning}`);
    }
    for (const program of programs) {
      await runTool(program, ['--version']).catch(() => missing.push(`the program ${program}, for ${name}`));
    }
  }
  return missing;
}

function readPlatformFiles(version: string): Files {
  if (values.platforms === undefined) return {};
  const pattern = new RegExp(
    `^conclave[\\w-]*-${version}-(py3-none-(?!any).*\\.whl|(linux|darwin|win32)-\\w+\\.(jar|zip))$`,
  );
  const files = readFolder(resolveFolder(values.platforms), (name) => pattern.test(name));
  if (Object.keys(files).length > 0) return files;
  throw new Error(`${values.platforms} has no package of version ${version} that carries Node.`);
}

async function prepare(targets: Chosen, release: Release): Promise<Upload[]> {
  rmSync(FOLDER, { recursive: true, force: true });
  const uploads: Upload[] = [];
  for (const [name, target] of targets) {
    const upload = await target.prepare(release, resolve(FOLDER, name));
    print(`${name}: ${upload.summary}`);
    for (const file of readdirSync(join(FOLDER, name))) if (file !== '.git') print(`  ${join(FOLDER, name, file)}`);
    uploads.push(upload);
  }
  return uploads;
}

/** No registry takes a version back, so all are asked before the first one publishes. */
async function publish(uploads: readonly Upload[]): Promise<void> {
  const needed: Upload[] = [];
  for (const upload of uploads) {
    if (await upload.check()) needed.push(upload);
    else print(`Done before: ${upload.summary}`);
  }
  for (const upload of needed) {
    await upload.publish().catch((error: unknown) => {
      throw new Error(`${(error as Error).message}\nRun the same command again to publish the rest.`);
    });
    print(`Done: ${upload.summary}`);
  }
}

async function release(): Promise<number> {
  // npm takes `--dry-run` for itself if it stands before `--`.
  const isDryRun = values.publish !== true || values['dry-run'] === true || variable('npm_config_dry_run') === 'true';
  const address = readAddress();
  const { version } = readManifest();
  const targets = chooseTargets(address);
  const missing = await findMissing(targets, address);
  for (const line of missing) print(`Missing: ${line}`);
  if (address !== null && (isDryRun || missing.length === 0)) {
    const uploads = await prepare(targets, { address, version, platformFiles: readPlatformFiles(version) });
    if (!isDryRun) await publish(uploads);
  }
  if (missing.length > 0) print(`Nothing was published. The targets are ${targets.map(([name]) => name).join(', ')}.`);
  else if (isDryRun) print('Nothing was published. Add --publish to do it.');
  return missing.length === 0 ? 0 : 1;
}

process.exitCode = await release().catch((error: unknown) => {
  tell((error as Error).message);
  return 1;
});
