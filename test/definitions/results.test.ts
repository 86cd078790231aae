/** A definition's `results`: what it refuses, and how a result is compared with its schema. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { findResultProblem } from '../../src/definitions/calls/results.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

const test = suite('declared results');

const define = (results: unknown) =>
  defineStateMachine({
    name: 'shop',
    state: () => ({}),
    commands: { add: () => 1 },
    queries: { list: () => 1 },
    results: results as never,
  });

test('results must name calls, each with a schema', () => {
  assert.throws(() => define([]), /^results must be an object with a schema for each call/);
  assert.throws(() => define(z.number()), /^results must be an object with a schema for each call/);
  assert.throws(() => define({ lits: z.number() }), /^results: Unknown command or query "lits"/);
  assert.throws(() => define({ add: { sum: z.number() } }), /^results\.add must be a Standard Schema/);
});

test('a result is checked in its JSON form', () => {
  const definition = define({ add: z.null(), list: z.array(z.tuple([z.iso.datetime(), z.object({ n: z.string() })])) });
  const check = (call: string, result?: unknown) => findResultProblem(definition, call, result);
  assert.is(check('add'), null);
  assert.is(check('list', new Map([[new Date(0), { n: 1n, more: 1 }]])), null);
  assert.match(String(check('list', new Map([[new Date(0), { n: 1 }]]))), /^result\[0\]\[1\]\.n is invalid: /);
  assert.is(check('toString', 1), null, 'a call without a schema');
});

test.run();
