/** Random commands on small values, against the model of `model.ts`. */
import { suite } from 'uvu';
import { isInFull } from '../../support/in-full.ts';
import { checkSmallValues } from './model.ts';

const test = suite('a defined state machine against a model');

test('replicas have the results, the state and the key order of the model, and so have their captures', () =>
  checkSmallValues(isInFull ? 100_000 : 800));

test.run();
