/** A step of `npm run generate`: writes the generated parts of the manual again. */
import { writeFileSync } from 'node:fs';
import { readPages } from '../../support/project/pages.js';
import { repositoryRoot } from '../../support/project/repository.js';
import { hasGeneratedParts, withCurrentParts } from './generated-parts.js';

for (const page of readPages().filter(hasGeneratedParts)) {
  writeFileSync(new URL(page.path, repositoryRoot), await withCurrentParts(page));
}
