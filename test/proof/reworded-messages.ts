/**
 * The previous release's tests that fail only because they quote an error message that was reworded on purpose.
 * Error codes are stable, but messages are not. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` quotes the message. It is relative to `test/launchers`. */
type Rewording = readonly [file: string, before: string, after: string];

const TIMEOUT: Rewording = [
  'node/expected-output.ts',
  'no message in topic bills ',
  'Timed out .* waiting for a message in topic "bills"',
];

/** By the test file that fails, relative to `test`. */
export const REWORDED: Readonly<Record<string, readonly Rewording[]>> = {
  'launchers/contract.test.ts': [
    ['contract.test.ts', 'topics must be a list of texts', '"topics" must be a list of strings'],
    ['contract.test.ts', 'quietMs must be a whole number', '"quietMs" must be a non-negative integer'],
    ['contract.test.ts', 'no option "broker"', 'Unknown option "broker"'],
    ['contract.test.ts', ': remove --data', ' Remove --data'],
    ['contract.test.ts', 'only conclave run and', 'Only conclave run and'],
    ['contract.test.ts', 'takes the place of all other flags', 'cannot be combined with other flags'],
    ['contract.test.ts', 'needs a line of JSON with', 'requires one line of JSON with the fields'],
    ['contract.test.ts', 'the test has no trace', 'The test has no trace'],
    ['contract.test.ts', 'start it with --brokers', 'Start it with --brokers'],
    ['contract.test.ts', 'message.max.bytes=9\\n', 'message.max.bytes=9\\.\\n'],
    ['contract.test.ts', 'its own topic a', 'its own topic "a"'],
    ['contract.test.ts', 'give --nodes', 'Pass --nodes'],
    ['contract.test.ts', 'only one; run one', 'only one\\. Run one'],
    ['contract.test.ts', 'another test is using', 'Another test is using'],
    ['contract.test.ts', 'keptTopics must be a list', 'keptTopics must be an array'],
    ['contract.test.ts', 'does not use one with --data', 'cannot use a cluster with --data'],
  ],
  'launchers/node/container.test.ts': [['node/container.test.ts', 'no option "topic"', 'Unknown option "topic"']],
  'launchers/node/fixture.test.ts': [
    TIMEOUT,
    ['node/fixture.test.ts', 'a reset empties keptTopics too', 'A reset also empties keptTopics'],
    ['node/fixture.test.ts', 'started a cluster of its own', 'started its own cluster'],
  ],
  'launchers/node/library-forms.test.ts': [
    ['node/library-forms.test.ts', 'group one has no members', 'Group "one" has no members'],
    ['node/library-forms.test.ts', 'the options of moveLeader', 'The options of moveLeader'],
    ['node/library-forms.test.ts', "'argument ", "'Argument "],
  ],
  // Unchanged, this file waits for the old message until its timeout of five minutes.
  'launchers/runners/node/current.test.ts': [
    ['runners/node/in-node-test.mjs', "'has ended'", "'stopped when its tests ended'"],
  ],
  'launchers/spring.test.ts': [['jvm/spring/src/test/java/shop/ClassesTest.java', 'remove either', 'Remove either']],
  'launchers/surroundings.test.ts': [
    ['surroundings.test.ts', 'there is no node on PATH', 'node was not found on PATH'],
    ['surroundings.test.ts', 'no usable node on PATH', 'No usable node was found on PATH'],
  ],
  'recipes/languages.test.ts': [
    ['jvm/src/test/java/HelpersTest.java', 'in topic kept', 'in topic \\"kept\\"'],
    ['python/test_container.py', 'call start', 'Call start'],
    ['python/test_helpers.py', 'in topic kept', 'in topic \\"kept\\"'],
    ['python/test_helpers.py', 'nearest is delayMs', 'Did you mean \\"delayMs\\"'],
    ['python/test_helpers.py', 'no option .*broker', 'Unknown option .*broker'],
  ],
  'recipes/recipes.test.ts': [TIMEOUT],
};
