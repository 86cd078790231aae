/** The store's error messages. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { refuseMalformed } from '../../src/metadata/apply.js';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.js';

const test = suite('metadata: error messages');

const CASES = [
  [
    { type: 'delete_topic', timestamp: 'now' },
    'operation.timestamp must be an integer from 0 to 9007199254740991, but got "now".',
  ],
  [{}, 'operation.type must be a string, but got undefined.'],
  [{ type: 'create_topics', data: { topics: 1 } }, 'topics must be an array of at most 10000 items, but got 1.'],
  [{ type: 'fly' }, 'Unknown operation "fly".'],
] as const;

test('a malformed operation gets the same message before the log and from the log', () => {
  const machine = createMetadataMachine();
  machine.begin();
  for (const [operation, message] of CASES) {
    assert.is(refuseMalformed(operation)?.message, message);
    const result = machine.apply(Buffer.from(JSON.stringify(operation)), { index: 1 });
    assert.is('error' in result && result.error.message, message);
  }
  machine.end();
});

test.run();
