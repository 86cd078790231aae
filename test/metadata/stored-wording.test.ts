/** Validation errors have one wording for callers, and another in the stored results of log entries. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { refuseMalformed } from '../../src/metadata/apply.js';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.js';

const test = suite('metadata: wording of validation errors');

const CASES = [
  [
    { type: 'delete_topic', timestamp: 'now' },
    'operation.timestamp must be an integer from 0 to 9007199254740991, but got "now".',
    'operation.timestamp must be a whole number from 0 to 9007199254740991, not "now"',
  ],
  [{}, 'operation.type must be a string, but got undefined.', 'operation.type must be a text, not absent'],
  [
    { type: 'create_topics', data: { topics: 1 } },
    'topics must be an array of at most 10000 items, but got 1.',
    'topics must be a list of at most 10000 items, not 1',
  ],
  [{ type: 'fly' }, 'Unknown operation "fly".', 'unknown operation fly'],
] as const;

test('callers get sentences, and the results of log entries keep their stored wording', () => {
  const machine = createMetadataMachine();
  machine.begin();
  for (const [operation, forCaller, stored] of CASES) {
    assert.is(refuseMalformed(operation)?.message, forCaller);
    const result = machine.apply(Buffer.from(JSON.stringify(operation)), { index: 1 });
    assert.is('error' in result && result.error.message, stored);
  }
  machine.end();
});

test.run();
