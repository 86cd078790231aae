/** Signs files with the OpenPGP key in GPG_PRIVATE_KEY. The user's own keyring is not touched. */
import { join } from 'node:path';
import { text, writeFolder, type Content, type Files } from '../files.ts';
import { runTool, temporaryFolder } from '../tools.ts';
import { variable } from './target.ts';

/** Resolves to the files and a detached signature for each. Without a key there are no signatures. */
export async function sign(files: Files): Promise<Files> {
  if (variable('GPG_PRIVATE_KEY') === '') return files;
  const home = temporaryFolder();
  const gpg = (...words: string[]): Promise<string> =>
    runTool('gpg', ['--homedir', home, '--batch', '--pinentry-mode', 'loopback', ...words]);
  writeFolder(home, { key: text(variable('GPG_PRIVATE_KEY')), passphrase: text(variable('GPG_PASSPHRASE')) });
  const signing = ['--passphrase-file', join(home, 'passphrase'), '--armor', '--output', '-', '--detach-sign'];
  const signed: Record<string, Content> = { ...files };
  try {
    await gpg('--import', join(home, 'key'));
    for (const [path, content] of Object.entries(files)) {
      writeFolder(home, { content });
      signed[`${path}.asc`] = { bytes: Buffer.from(await gpg(...signing, join(home, 'content'))) };
    }
  } catch (error) {
    throw new Error(`${(error as Error).message}\nCheck GPG_PRIVATE_KEY and GPG_PASSPHRASE.`, { cause: error });
  } finally {
    // Without gpg there is no agent to end.
    await runTool('gpgconf', ['--homedir', home, '--kill', 'gpg-agent']).catch(() => '');
  }
  return signed;
}
