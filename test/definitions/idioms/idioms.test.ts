/**
 * The table of idioms, with locked versions of the libraries.
 * @long It starts four processes, which load a dozen libraries.
 */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { repositoryRoot } from '../../support/project/repository.ts';
import { isInFull } from '../../support/in-full.ts';
import { checkTable, PINNED_IMMER } from './check-table.ts';

const test = suite('the table of idioms');

test('with locked libraries', () => checkTable('locked', isInFull ? undefined : '10,300'));

test('the recorded logs are replayed with the pinned immer of the table', () => {
  assert.match(readFileSync(new URL('package.json', repositoryRoot), 'utf8'), `"npm:immer@${PINNED_IMMER}"`);
});

test.run();
