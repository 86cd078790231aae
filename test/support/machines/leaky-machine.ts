/** A state machine whose errors show its state and a path. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'leaky',
  state: () => ({ pin: 'secret' }),
  commands: {
    compare: ({ pin }) => assert.equal(pin, 'guess'),
    pass: ({ pin }) => assert.ifError(pin),
    explain: ({ pin }) => assert.deepEqual([pin], ['guess'], 'The PIN is wrong.'),
  },
  queries: { read: ({ pin }) => readFileSync(`/missing/${pin}`, 'utf8') },
});
