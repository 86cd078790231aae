/** The release on PyPI: the portable wheel, and those that carry Node. */
import { only, writeFolder } from '../files.ts';
import { PORTABLE } from '../list.ts';
import { runTool } from '../tools.ts';
import { variable, type Target } from './target.ts';

export const pypi: Target = {
  variables: { PYPI_TOKEN: 'an API token of PyPI' },
  programs: ['twine'],
  async prepare({ version, platformFiles }, folder) {
    const portable = await PORTABLE.wheel();
    const wheels = { [portable.name]: portable, ...only(platformFiles, (name) => name.endsWith('.whl')) };
    writeFolder(folder, wheels);
    const variables = { TWINE_USERNAME: '__token__', TWINE_PASSWORD: variable('PYPI_TOKEN') };
    const twine = (...words: string[]): Promise<string> =>
      runTool('twine', [...words, ...Object.keys(wheels)], { cwd: folder, variables });
    return {
      summary: `publish conclave-kafka ${version} on PyPI`,
      async check() {
        await twine('check', '--strict');
        return true;
      },
      async publish() {
        // twine can skip existing files only on PyPI itself.
        const skipping = variable('TWINE_REPOSITORY_URL') === '' ? ['--skip-existing'] : [];
        await twine('upload', '--non-interactive', '--disable-progress-bar', ...skipping);
      },
    };
  },
};
