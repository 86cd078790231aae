/** A step of `npm run generate`: rewrites the generated tables on compatibility. */
import { readFileSync, writeFileSync } from 'node:fs';
import { repositoryRoot } from '../support/project/repository.ts';
import { PAGES_WITH_TABLES, withCurrentTables } from './generated-tables.ts';

for (const path of PAGES_WITH_TABLES) {
  const file = new URL(path, repositoryRoot);
  writeFileSync(file, await withCurrentTables(path, readFileSync(file, 'utf8')));
}
