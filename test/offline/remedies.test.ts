/**
 * Random sequences of faults, upgrades and remedies lose no write, and keep what was set aside.
 * @long Each seed starts several clusters.
 */
import { suite } from 'uvu';
import { messageOf } from '../../src/base/errors/errors.ts';
import { createRandom } from '../../src/base/random/random.ts';
import { drawsOf } from '../../src/simulation/workloads/user-options.ts';
import { isInFull } from '../support/in-full.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { Operator } from './operator.ts';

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
