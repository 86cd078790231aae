/**
 * The release of the Go module, which is a tag. Go wants the public path in the go.mod of that tag, while the sources
 * keep `conclave.test/conclavetest` for those who use them by `replace`. So the tag has a commit of its own, on no
 * branch, that holds only the module.
 */
import { GO_FOLDER, goModule } from '../address.ts';
import { below, readFolder, readText, text, writeFolder, type Files } from '../files.ts';
import { readManifest } from '../manifest.ts';
import { runTool } from '../tools.ts';
import type { Release, Target } from './target.ts';

const SOURCES = 'src/launchers/go';

function moduleFiles({ address, version }: Release): Files {
  const module = goModule(address, version);
  const renamed = (path: string): string => readText(path).replaceAll('conclave.test/conclavetest', module).trimEnd();
  const sources = Object.keys(readFolder(SOURCES)).map((path) => [path, text(renamed(`${SOURCES}/${path}`))] as const);
  return {
    ...Object.fromEntries(sources),
    LICENSE: text(readText('LICENSE').trimEnd()),
    'README.md': text(
      '# Conclave for Go',
      '',
      readManifest().description,
      '',
      `This module runs the command \`conclave\` from \`PATH\`. The [manual](${address.url}) says how to install it.`,
    ),
  };
}

/** Commits the module, dated like the sources, so that a second attempt makes the same commit. */
async function commit(folder: string, tag: string): Promise<string> {
  const [source, date = ''] = (await runTool('git', ['log', '-1', '--no-show-signature', '--format=%H %cI'])).split(
    /\s/,
  );
  const variables = { GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
  const identity = ['-c', `user.name=${readManifest().author}`, '-c', 'user.email='];
  const git = async (...words: string[]): Promise<string> =>
    (await runTool('git', [...identity, ...words], { cwd: folder, variables })).trim();
  await git('init');
  await git('add', '--force', '.');
  const message = `Publish ${tag}\n\nMade from ${SOURCES} of commit ${source}.`;
  const id = await git('commit-tree', '--no-gpg-sign', '-m', message, await git('write-tree'));
  await git('update-ref', `refs/tags/${tag}`, id);
  return id;
}

export const go: Target = {
  variables: {},
  programs: [],
  async prepare(release, folder) {
    const { address, version } = release;
    const tag = `${GO_FOLDER}/v${version}`;
    writeFolder(folder, below(GO_FOLDER, moduleFiles(release)));
    const id = await commit(folder, tag);
    const git = (...words: string[]): Promise<string> =>
      runTool('git', [...words, address.remote, `refs/tags/${tag}`], { cwd: folder });
    return {
      summary: `publish ${goModule(address, version)}@v${version} by pushing the tag ${tag} to ${address.remote}`,
      async check() {
        const known = await git('ls-remote');
        if (known.startsWith(id)) return false;
        if (known !== '') throw new Error(`The tag ${tag} was made from another commit. Raise the version.`);
        await git('push', '--dry-run');
        return true;
      },
      async publish() {
        await git('push');
      },
    };
  },
};
