/** The release on npm. The name `conclave` may belong to a stranger there, so the package has another. */
import { join } from 'node:path';
import { readText, text, writeFolder } from '../files.ts';
import { tarball } from '../formats.ts';
import { readManifest, readSettings } from '../manifest.ts';
import { runTool, temporaryFolder } from '../tools.ts';
import type { Target } from './target.ts';

interface Known {
  readonly versions: string | readonly string[];
  /** Each as "name <mail>". */
  readonly maintainers: string | readonly string[];
}

/** The README for npm. Installing under an alias keeps every `import ... from 'conclave'` in the manual valid. */
function readmeFor(name: string): string {
  const command = `npm install --save-dev ${name === 'conclave' ? name : `conclave@npm:${name}`}`;
  return readText('README.md')
    .replace(/(?<=^## Install\n\n)[^]*?(?=^In a new folder)/m, 'Conclave needs Node 26 or later. ')
    .replace(/^npm install .*\.tgz$/m, command);
}

/** Returns a function that runs npm with the token, which npm itself reads from the environment. */
async function logIn(): Promise<(...words: string[]) => Promise<string>> {
  const cwd = temporaryFolder();
  const registry = (await runTool('npm', ['config', 'get', 'registry'], { cwd })).trim().replace(/\/?$/, '/');
  const login = `${registry.replace(/^https?:/, '')}:_authToken=\${NPM_TOKEN}`;
  writeFolder(cwd, { 'package.json': text('{}'), '.npmrc': text(login) });
  // `npm run --silent` would pass its level on, and hide the reason of a failure.
  return (...words) => runTool('npm', [...words, '--loglevel=error'], { cwd });
}

async function isNew(name: string, version: string): Promise<boolean> {
  const run = await logIn();
  const user = (await run('whoami')).trim();
  const response = await run('view', name, 'versions', 'maintainers', '--json').catch((error: unknown) => {
    if ((error as Error).message.includes('E404')) return null;
    throw error;
  });
  if (response === null) return true;
  const { versions, maintainers } = JSON.parse(response) as Partial<Known>;
  if (![maintainers ?? []].flat().some((maintainer) => maintainer.split(' ')[0] === user)) {
    throw new Error(
      `The name ${name} belongs to somebody else on npm. Set "publishedAs.npm" in package.json to a free one, ` +
        `such as @${user}/conclave.`,
    );
  }
  return ![versions].flat().includes(version);
}

export const npm: Target = {
  variables: { NPM_TOKEN: 'an access token of npm that may publish' },
  programs: [],
  async prepare({ version }, folder) {
    const name = readSettings().publishedAs.npm;
    const packed = await tarball({ ...readManifest(), name }, { 'README.md': text(readmeFor(name).trimEnd()) });
    writeFolder(folder, { [packed.name]: packed });
    return {
      summary: `publish ${name}@${version} on npm`,
      check: () => isNew(name, version),
      async publish() {
        const run = await logIn();
        await run('publish', join(folder, packed.name), '--access', 'public');
      },
    };
  },
};
