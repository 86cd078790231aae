/**
 * The table of idioms, with the newest libraries.
 * @proof It takes minutes, and depends on what the libraries have published.
 */
import { suite } from 'uvu';
import { checkTable } from './check-table.ts';

const test = suite('the table of idioms');

test('with the newest libraries', () => checkTable('newest'));

test.run();
