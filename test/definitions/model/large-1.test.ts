/**
 * Random commands on large values, against the model of `model.ts`: part 1 of 3.
 * @long In full, it takes minutes.
 */
import { suite } from 'uvu';
import { isInFull } from '../../support/in-full.ts';
import { checkLargeValues } from './model.ts';

const test = suite('a defined state machine against a model, large values 1');

test('replicas equal the model above each threshold of the drafts and of a snapshot', () =>
  checkLargeValues(1, isInFull));

test.run();
