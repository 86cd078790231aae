/**
 * Under the newest rules, a node that has restored a snapshot behaves like one that has replayed the log.
 * `CONCLAVE_TEST_SEED` sets the seed of the first history, and each further history has the next seed.
 * @long It tries many generated cases.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OPERATION_TYPES } from '../../../src/metadata/apply.ts';
import { GROUP_TYPE_NAMES } from '../../../src/metadata/groups/group-types.ts';
import { emptyImage } from '../../../src/metadata/image.ts';
import { createRandom } from '../../../src/base/random/random.ts';
import { isInFull } from '../../support/in-full.ts';
import { Choices } from './choices.ts';
import { generateQueries } from './operations.ts';
import { compareReplicas, HISTORY_LENGTH, type Coverage } from './replicas.ts';

const OPERATIONS = isInFull ? 200_000 : 12_000;
const FIRST_SEED = Number(process.env['CONCLAVE_TEST_SEED'] ?? 1);

const test = suite('metadata: replayed and restored replicas');

test('every operation and query has the same result on both, and leaves the same digest', () => {
  const coverage: Coverage = { operations: new Set(), queries: new Set(), groups: new Set() };
  for (let history = 0; history < OPERATIONS / HISTORY_LENGTH; history += 1)
    compareReplicas(FIRST_SEED + history, coverage);
  const queryTypes = generateQueries(new Choices(emptyImage(), createRandom(1))).map(({ type }) => type);
  assert.equal([...coverage.operations].sort(), OPERATION_TYPES.toSorted(), 'every operation has changed the state');
  assert.equal([...coverage.queries].sort(), queryTypes.sort(), 'every query has succeeded');
  assert.equal([...coverage.groups].sort(), GROUP_TYPE_NAMES.toSorted(), 'a stable group of every type was restored');
});

test.run();
