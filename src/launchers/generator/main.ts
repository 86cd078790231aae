/**
 * `npm run generate`: writes the calls of the launchers again. It needs `gofmt` only if the calls for Go have changed.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { generatedFiles, GO_FILE, NODE_FILE } from './files.ts';

const withoutBlanks = (text: string): string => text.replaceAll(/\s/g, '');

function formatGo(text: string): string {
  const present = readFileSync(GO_FILE, 'utf8');
  if (withoutBlanks(present) === withoutBlanks(text)) return present;
  const { error, status, stdout, stderr } = spawnSync('gofmt', { input: text, encoding: 'utf8' });
  if (status === 0) return stdout;
  const remedy = error === undefined ? stderr : 'Install Go, and run npm run generate again.';
  process.stderr.write(`${GO_FILE} must change, but gofmt cannot format it. No launcher was changed. ${remedy}\n`);
  process.exit(1);
}

const files = Object.entries(generatedFiles()).map(([path, text]) => ({
  path,
  text: path === GO_FILE ? formatGo(text) : text,
}));
for (const { path, text } of files) writeFileSync(path, text);
execFileSync(process.execPath, ['node_modules/oxfmt/bin/oxfmt', '--write', NODE_FILE]);
