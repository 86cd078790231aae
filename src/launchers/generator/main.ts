/** `npm run generate`: writes the calls of the launchers again. It needs `gofmt`. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { generatedFiles, GO_FILE, NODE_FILE } from './files.js';

for (const [path, text] of Object.entries(generatedFiles())) {
  writeFileSync(path, path === GO_FILE ? execFileSync('gofmt', { input: text }) : text);
}
execFileSync(process.execPath, ['node_modules/oxfmt/bin/oxfmt', '--write', NODE_FILE]);
