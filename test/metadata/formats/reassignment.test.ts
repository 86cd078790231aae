/** The JSON of kafka-reassign-partitions: samples, wrong ones, written and read back; and which format is which. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as fc from 'fast-check';
import { ClusterError, readReassignment, writeReassignment } from '../../../src/index.ts';

const test = suite('reassignment');

/** As `--generate` prints it. */
const SAMPLE =
  '{"version":1,"partitions":[{"topic":"foo","partition":0,"replicas":[5,0],"log_dirs":["any","/data/2"]},' +
  '{"topic":"foo","partition":2,"replicas":[6],"log_dirs":["any"]}]}';

test('a sample, and one written by hand: version and log directories may be missing', () => {
  const expected = [
    { topic: 'foo', partition: 0, replicas: [5, 0] },
    { topic: 'foo', partition: 2, replicas: [6] },
  ];
  assert.equal(readReassignment(SAMPLE), expected);
  const bare = SAMPLE.replace('"version":1,', '').replace(/,"log_dirs":\[[^\]]*\]/g, '');
  assert.equal(readReassignment(bare), expected);
});

function refusal(text: string): string {
  try {
    readReassignment(text);
  } catch (error) {
    assert.instance(error, ClusterError);
    assert.is((error as ClusterError).code, 'InvalidArgument');
    return (error as ClusterError).message;
  }
  return 'accepted';
}

const wrong: readonly (readonly [from: string, to: string, message: string])[] = [
  ['"version":1', '"version":2', 'version must be an integer from 1 to 1, but got 2.'],
  ['"partitions"', '"partitons"', 'partitions must be an array of at most 10000000 items, but got undefined.'],
  ['"topic":"foo"', '"topic":""', 'partitions[0].topic must be a name, but got "".'],
  ['"partition":2', '"partition":-2', 'partitions[1].partition must be an integer from 0 to 100000, but got -2.'],
  ['[5,0]', '[]', 'The replicas of foo:0 must be at least one, but got an array of length 0.'],
  ['[5,0]', '[5,"0"]', 'partitions[0].replicas must be integers from 0 to 2147483647, but got "0".'],
  [
    '["any","/data/2"]',
    '["any"]',
    'The log_dirs of foo:0 must be one string for each replica, but got an array of length 1.',
  ],
  [
    '["any","/data/2"]',
    '["any",2]',
    'The log_dirs of foo:0 must be one string for each replica, but got an array of length 2.',
  ],
  ['"partition":2', '"partition":0', 'The partition "foo:0" is listed more than once.'],
];
for (const [from, to, message] of wrong) {
  test(`refused by name: ${to} for ${from}`, () => assert.is(refusal(SAMPLE.replace(from, to)), message));
}

test('everything written is read back, sorted by topic and number', async () => {
  const anyMove = fc.record(
    {
      topic: fc.stringMatching(/^[a-zA-Z0-9._-]{1,12}$/),
      partition: fc.nat(99_999),
      replicas: fc.array(fc.nat(2_147_483_647), { minLength: 1, maxLength: 5 }),
    },
    { noNullPrototype: true },
  );
  const anyMoves = fc.uniqueArray(anyMove, { selector: ({ topic, partition }) => `${topic}:${partition}` });
  await fc.assert(
    fc.property(anyMoves, (moves) => {
      const sorted = [...moves].sort((a, b) =>
        a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
      );
      assert.equal(readReassignment(writeReassignment(moves)), sorted);
    }),
  );
  const text = writeReassignment([{ topic: 'foo', partition: 0, replicas: [5, 0] }]);
  assert.is(
    text,
    '{"version":1,"partitions":[{"topic":"foo","partition":0,"replicas":[5,0],"log_dirs":["any","any"]}]}',
  );
});

test('a byte-order mark, and all that --generate prints, with the proposed assignment', () => {
  const json = (broker: number): string =>
    `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[${broker}]}]}`;
  const current = 'Current partition replica assignment';
  const proposed = 'Proposed partition reassignment configuration';
  const printed = `${current}\r\n${json(1)}\r\n\r\n${proposed}\r\n${json(2)}\r\n`;
  assert.equal(readReassignment(printed), [{ topic: 't', partition: 0, replicas: [2] }]);
  assert.equal(readReassignment(`\ufeff${json(3)}`), [{ topic: 't', partition: 0, replicas: [3] }]);
});

test.run();
