/**
 * The table of idioms, with locked versions of the libraries.
 * @long It starts four processes, which load a dozen libraries.
 */
import { suite } from 'uvu';
import { isInFull } from '../../support/in-full.js';
import { checkTable } from './check-table.js';

const test = suite('the table of idioms');

test('with locked libraries', () => checkTable(process.execPath, 'locked', isInFull ? undefined : '10,300'));

test.run();
