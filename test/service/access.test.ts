/** Which names of the service need a token. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { findAccessProblem } from '../../src/service/access.ts';

const NAMES = { host: 'host', token: 'token', callToken: 'callToken', allowedHosts: 'allowedHosts' };

test('a name below localhost needs no token, and a name that only looks like one does', () => {
  const problemOf = (name: string) => findAccessProblem({ host: '127.0.0.1', allowedHosts: [name] }, NAMES);
  assert.is(problemOf('bank.localhost'), null);
  for (const name of ['localhost.example', 'banklocalhost']) assert.match(problemOf(name) ?? '', 'token is required');
});

test.run();
