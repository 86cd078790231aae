import { once } from 'node:events';
import { runInNewContext } from 'node:vm';
import { Worker } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isError } from '../../../src/base/errors/errors.ts';

const test = suite('errors');

test("a thread's uncaught error is an error, also if its prototype is of another realm, as under Jest", async () => {
  const [thrown] = (await once(new Worker('throw new Error("planted")', { eval: true }), 'error')) as [Error];
  assert.ok(isError(Object.setPrototypeOf(thrown, runInNewContext('Error.prototype') as object)));
  assert.not(isError({ message: 'planted' }));
});

test.run();
