/**
 * Rewrites the generated tables of the compatibility page: `npm run build && node dist/test/project/write-tables.js`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { COMPATIBILITY_PAGE, withCurrentTables } from './generated-tables.js';

writeFileSync(COMPATIBILITY_PAGE, await withCurrentTables(readFileSync(COMPATIBILITY_PAGE, 'utf8')));
