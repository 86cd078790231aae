/**
 * Random sequences of faults, upgrades and remedies lose no write, and keep what was set aside.
 * @long Each seed starts several clusters.
 */
import { suite } from 'uvu';
import { messageOf } from '../../src/base/errors/errors.js';
import { createRandom } from '../../src/base/random/random.js';
import { drawsOf } from '../../src/simulation/workloads/user-options.js';
import { isInFull } from '../support/in-full.js';
import { withDataDir } from '../support/storage/data-dirs.js';
import { Operator } from './operator.js';

const test = suite('sequences of remedies');

for (let seed = 1; seed <= (isInFull ? 50 : 3); seed += 1) {
  test(`seed ${seed}`, () =>
    withDataDir((folder) => {
      const operator = new Operator(folder, drawsOf(createRandom(seed)));
      return operator.run(24).catch((cause: unknown) => {
        throw new Error(`${messageOf(cause)}, after: ${operator.history.join(', ')}`, { cause });
      });
    }));
}

test.run();
