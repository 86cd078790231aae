/**
 * Builds the program where a package manager makes a package of this checkout, as it does in an install from git.
 * An install in the checkout itself builds nothing, since each script that needs a build starts one.
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, join } from 'node:path';

const { npm_command: command = '', npm_package_resolved: resolved = '' } = process.env;
const { npm_config_global_prefix: prefix = '', npm_package_name: name = '' } = process.env;

/** Runs a command line in a shell, because npm is a batch file on Windows. */
function run(line: string): void {
  const { status } = spawnSync(line, { shell: true, stdio: ['ignore', process.stderr, process.stderr] });
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * In a global install from git, npm by mistake replaces the package's folder, with the dependencies in it, by a link to
 * its temporary clone. It would unpack the package through that link, and then delete the clone. Just before it
 * unpacks, it names the clone as `resolved`.
 */
function replaceLinkToClone(): void {
  if (!basename(resolved).startsWith('git-clone')) return;
  const place = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', name);
  if (!fs.existsSync(place) || fs.realpathSync(place) !== fs.realpathSync(resolved)) return;
  fs.unlinkSync(place);
  const { packages } = JSON.parse(fs.readFileSync('package-lock.json', 'utf8')) as {
    packages: Record<string, { dev?: boolean }>;
  };
  for (const [path, { dev }] of Object.entries(packages)) {
    if (path.startsWith('node_modules/') && !dev && fs.existsSync(path))
      fs.cpSync(path, join(place, path), { recursive: true });
  }
}

// pnpm and Yarn install in the clone as a developer would, and then call `prepack`, which passes --always.
if (process.argv.includes('--always') || resolved !== '' || !['ci', 'install'].includes(command)) {
  // The settings of the outer npm, such as --global, reach this one through the environment.
  const here = '--prefix=. --global=false --location=project';
  if (!fs.existsSync('node_modules/rolldown')) run(`npm ci --include=dev --ignore-scripts ${here}`);
  process.argv.push('--types');
  await import('./rebuild.ts');
  replaceLinkToClone();
}
