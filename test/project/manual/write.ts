/** A step of `npm run generate`: writes the generated parts of the manual again. */
import { writeFileSync } from 'node:fs';
import { readPages } from '../../support/project/pages.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { hasGeneratedParts, withCurrentParts } from './generated-parts.ts';

for (const page of readPages().filter(hasGeneratedParts)) {
  writeFileSync(new URL(page.path, repositoryRoot), await withCurrentParts(page));
}
