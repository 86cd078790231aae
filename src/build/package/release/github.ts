/** The release on GitHub: the tag of the version, with all packages under their local names and their checksums. */
import { digest, text, writeFolder, type Content } from '../files.ts';
import { PORTABLE } from '../list.ts';
import { runTool } from '../tools.ts';
import { sign } from './signing.ts';
import type { Target } from './target.ts';

export const github: Target = {
  variables: { GH_TOKEN: 'a token of GitHub that may write to the repository, such as that of gh auth token' },
  programs: ['gh'],
  async prepare({ address, version, platformFiles }, folder) {
    const packages: Record<string, Content> = { ...platformFiles };
    for (const make of Object.values(PORTABLE)) {
      const made = await make();
      packages[made.name] = made;
    }
    const sums = Object.entries(packages).map(([name, { bytes }]) => `${digest('sha256', bytes)}  ${name}`);
    const files = { ...packages, ...(await sign({ SHA256SUMS: text(...sums) })) };
    writeFolder(folder, files);
    const tag = `v${version}`;
    const commit = (await runTool('git', ['rev-parse', 'HEAD'])).trim();
    const gh = (...words: string[]): Promise<string> =>
      runTool('gh', words, { cwd: folder, variables: { GH_REPO: address.path } });
    let hasDraft = false;
    return {
      summary: `publish the release ${tag} on ${address.url}`,
      async check() {
        await gh('api', `repos/${address.path}/commits/${commit}`).catch((error: unknown) => {
          throw new Error(`${(error as Error).message}\nPush the commit ${commit}, and check GH_TOKEN.`);
        });
        const listed = await gh('release', 'list', '--json', 'tagName,isDraft');
        const known = (JSON.parse(listed) as { tagName: string; isDraft: boolean }[]).find(
          (each) => each.tagName === tag,
        );
        hasDraft = known?.isDraft === true;
        return known === undefined || hasDraft;
      },
      async publish() {
        if (!hasDraft)
          await gh('release', 'create', tag, '--draft', '--target', commit, '--notes', 'See CHANGELOG.md.');
        await gh('release', 'upload', tag, '--clobber', ...Object.keys(files));
        await gh('release', 'edit', tag, '--draft=false');
      },
    };
  },
};
