/**
 * The table of idioms, with the newest libraries on Node 26.
 * @proof It takes minutes, and depends on what the libraries have published.
 */
import { suite } from 'uvu';
import { installNode } from '../../support/project/downloads.js';
import { checkTable } from './check-table.js';

const test = suite('the table of idioms');

test('with the newest libraries, on Node 26', async () => checkTable(await installNode('26.15.1'), 'newest'));

test.run();
