/** How many calls get their stack captured. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CallSites } from '../../../src/consensus/client/call-sites.js';

test('a load gets few captures, and the full limit returns after it', () => {
  const sites = new CallSites();
  const captures = [200, 500, 500, 100, 500, 0, 0, 0, 100].map((calls, second) => {
    let captured = 0;
    for (let call = 0; call < calls; call += 1) if (sites.capture(second * 1_000) !== null) captured += 1;
    return captured;
  });
  assert.equal(captures, [200, 200, 20, 20, 200, 0, 0, 0, 100]);
});

test.run();
