/** Which result of `verify()` clears the difference that another has found. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { VerifiedState } from '../../../src/cluster/replicas/verified-state.js';

const test = suite('the verified state');
const EQUAL = { equal: true, compared: [1, 2], skipped: [], difference: null };

test('a comparison of an earlier index that ends later does not clear a difference', () => {
  const verified = new VerifiedState();
  verified.record({ ...EQUAL, equal: false, index: 10, difference: { index: 10, groups: [[1], [2]], path: null } });
  verified.record({ ...EQUAL, index: 9 });
  assert.is(verified.describe().stateWarnings?.length, 1);
  verified.record({ ...EQUAL, index: 10 });
  assert.equal(verified.describe(), {});
});

test.run();
