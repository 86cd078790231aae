/** Which requests the guards let through to a route. Nothing is sent: the app is called in this thread. */
import { Hono } from 'hono';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Drain } from '../../../src/service/http/drain.ts';
import { addGuards } from '../../../src/service/http/guards.ts';
import type { App } from '../../../src/service/http/web.ts';
import { serviceLimits, type ServiceLimits } from '../../../src/service/limits.ts';
import type { ServiceOptions } from '../../../src/service/parts.ts';
import type { Refusal } from '../../../src/service/requests/error-response.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('admission of requests');

interface Given extends Partial<ServiceOptions> {
  readonly limits?: Partial<ServiceLimits>;
  readonly machine?: object | null;
}

type Headers = Readonly<Record<string, string>>;
/** The outcome is `passed`, or the code of the refusal. */
type Row = readonly [call: string, outcome: string, headers?: Headers];

class GuardedApp {
  readonly drain = new Drain();
  readonly tracked: unknown[] = [];
  readonly refusals: Refusal[] = [];
  readonly #app: App = new Hono();

  constructor({ limits, machine = {}, ...given }: Given = {}) {
    const options = { host: '127.0.0.1', token: null, readOnly: false, ...given };
    this.drain.track = (outgoing) => void this.tracked.push(outgoing);
    addGuards(
      this.#app,
      { served: { machine }, options, limits: { ...serviceLimits, ...limits } } as never,
      this.drain,
    );
    this.#app.all('*', (context) => context.text('passed'));
    this.#app.onError((error, context) => {
      this.refusals.push(error as Refusal);
      return context.text((error as Refusal).code);
    });
  }

  async ask(call: string, headers: Headers = {}, remoteAddress = '127.0.0.1'): Promise<string> {
    const [method = '', path = ''] = call.split(' ');
    const request = new Request(`http://${headers['host'] ?? 'localhost:7000'}${path}`, { method });
    const bindings = {
      incoming: { method, headers: { host: 'localhost:7000', ...headers }, socket: { remoteAddress } },
      outgoing: call,
    };
    const known = this.refusals.length;
    const response = await this.#app.fetch(request, bindings);
    // The response to HEAD has no body.
    return method === 'HEAD' ? (this.refusals[known]?.code ?? 'passed') : response.text();
  }

  async expect(...rows: Row[]): Promise<void> {
    for (const [call, outcome, headers] of rows)
      assert.is(await this.ask(call, headers), outcome, `${call} ${JSON.stringify(headers)}`);
  }
}

const STATUS = 'GET /v1/status';
const CALL = 'POST /v1/calls/pay';
const ADMIN = { authorization: 'Bearer secret' };
const NOT_CALLS = ['/v1/calls/pay/more', '/v1/topics/v1/calls/pay', '/v1/calls/', '/v1/nodes/1/kill'];
const byHost = (outcome: string, hosts: string[], call = STATUS, headers = {}): Row[] =>
  hosts.map((host) => [call, outcome, { ...headers, host }]);

test('a request must name this service', async () => {
  await new GuardedApp({ host: 'Own.Example', allowedHosts: ['proxy.example'] }).expect(
    ...byHost('passed', ['localhost', '127.0.0.1:1', '[::1]', 'own.example', 'proxy.example:8443']),
    ...byHost('Forbidden', ['other.example', 'localhost.example', '192.0.2.1', '[2001:db8::1]', 'conclave']),
  );
  for (const host of ['0.0.0.0', '::'])
    await new GuardedApp({ host }).expect(
      ...byHost('passed', ['192.0.2.1', '[2001:db8::1]']),
      ...byHost('Forbidden', ['other.example', '192.0.2.1.example']),
    );
});

test("a container's name opens only the probes, unless a token protects the data", async () => {
  for (const probe of ['GET /livez', 'GET /readyz', 'GET /v1/health']) {
    await new GuardedApp().expect(
      ...byHost('passed', ['conclave', '3f_a-1', 'c'], probe),
      ...byHost('Forbidden', ['other.example'], probe),
    );
    await new GuardedApp({ token: 'secret' }).expect(...byHost('passed', ['other.example'], probe, ADMIN));
  }
  await new GuardedApp({ token: 'secret' }).expect(
    ...byHost('passed', ['conclave'], STATUS, ADMIN),
    ...byHost('Forbidden', ['other.example'], STATUS, ADMIN),
  );
});

test('another site may link to the console, but reaches no data', () =>
  new GuardedApp().expect(
    [STATUS, 'passed', { origin: 'http://localhost:7000' }],
    ...['http://localhost:7001', 'http://other.example', 'null'].map((origin): Row => [
      STATUS,
      'Forbidden',
      { origin },
    ]),
    ['GET /', 'Forbidden', { origin: 'http://other.example' }],
    ['GET /', 'passed', { 'sec-fetch-site': 'cross-site' }],
    [STATUS, 'Forbidden', { 'sec-fetch-site': 'cross-site' }],
    [STATUS, 'Forbidden', { 'sec-fetch-site': 'same-site' }],
    [STATUS, 'passed', { 'sec-fetch-site': 'same-origin' }],
  ));

test("a proxy's page counts as the service's own, unless the browser says otherwise", () =>
  new GuardedApp({ allowedHosts: ['proxy.example', 'localhost'] }).expect(
    [STATUS, 'passed', { origin: 'https://proxy.example:8443' }],
    ['GET /', 'Forbidden', { origin: 'https://proxy.example:8443', 'sec-fetch-site': 'same-site' }],
    [STATUS, 'passed', { origin: 'http://localhost:8080', 'sec-fetch-site': 'same-origin' }],
    [STATUS, 'Forbidden', { origin: 'http://localhost:8080' }],
  ));

test('only the probes and the files of the console need no token', async () => {
  const app = new GuardedApp({ token: 'secret' });
  const wrong = ['secret', 'Bearer ', 'Bearer SECRET', 'Bearer secrets', 'Basic secret', 'Bearer undefined'];
  await app.expect(
    ...['/livez', '/readyz', '/'].map((path): Row => [`GET ${path}`, 'passed']),
    ...['/v1/health', '/v1/snapshot', '/metrics', '/v1/calls'].map((path): Row => [`GET ${path}`, 'Unauthorized']),
    ...wrong.map((authorization): Row => [CALL, 'Unauthorized', { authorization }]),
    [STATUS, 'passed', ADMIN],
    [STATUS, 'passed', { authorization: 'bEARER secret' }],
  );
  assert.equal(app.refusals[0]?.headers, { 'WWW-Authenticate': 'Bearer' });
});

test('the call token opens the calls and nothing else', () => {
  const caller = { authorization: 'Bearer caller' };
  return new GuardedApp({ token: 'secret', callToken: 'caller' }).expect(
    [CALL, 'passed', caller],
    ['GET /v1/calls', 'passed', caller],
    [CALL, 'passed', ADMIN],
    [CALL, 'Unauthorized', { authorization: 'Bearer other' }],
    ['GET /v1/snapshot', 'Forbidden', caller],
    ...NOT_CALLS.map((path): Row => [`POST ${path}`, 'Forbidden', caller]),
  );
});

test('a read-only service passes reads, and leaves posted calls to their route', async () => {
  await new GuardedApp({ readOnly: true }).expect(
    [STATUS, 'passed'],
    ['HEAD /v1/status', 'passed'],
    [CALL, 'passed'],
    ...['PUT', 'PATCH', 'DELETE'].map((method): Row => [`${method} /v1/calls/pay`, 'ReadOnly']),
    ...NOT_CALLS.map((path): Row => [`POST ${path}`, 'ReadOnly']),
  );
  await new GuardedApp({ readOnly: true, machine: null }).expect([CALL, 'ReadOnly']);
  await new GuardedApp().expect(['DELETE /v1/topics/a', 'passed']);
});

test('a body must be JSON, and within the limit', () =>
  new GuardedApp({ limits: { callBodyBytes: 10 } }).expect(
    [CALL, 'passed', { 'content-length': '10', 'content-type': 'Application/JSON ; charset=utf-8' }],
    [CALL, 'TooLarge', { 'content-length': '11', 'content-type': 'application/json' }],
    [CALL, 'UnsupportedMediaType', { 'content-length': '2', 'content-type': 'text/plain; application/json' }],
    [CALL, 'UnsupportedMediaType', { 'transfer-encoding': 'chunked' }],
  ));

test('wrong tokens use up the rate of their address, and admitted calls do not', async () => {
  const app = new GuardedApp({ token: 'secret', limits: { burstRequests: 2, requestsPerSecond: 0 } });
  for (let count = 0; count < 5; count += 1) await app.expect([CALL, 'passed', ADMIN]);
  await app.expect(
    [STATUS, 'passed', ADMIN],
    [CALL, 'Unauthorized'],
    [CALL, 'Overloaded'],
    [CALL, 'Overloaded', ADMIN],
  );
  assert.is(await app.ask(STATUS, ADMIN, '127.0.0.2'), 'passed');
  const refilled = new GuardedApp({ limits: { burstRequests: 1 } });
  await refilled.expect([STATUS, 'passed']);
  await eventually(async () => (await refilled.ask(STATUS)) === 'passed', 'the rate to recover');
});

test('a stop waits for admitted calls, and admits only the liveness probe', async () => {
  const app = new GuardedApp();
  await app.expect([CALL, 'passed'], [STATUS, 'passed']);
  await app.drain.finishCalls(serviceLimits);
  await app.expect([CALL, 'Stopped'], ['GET /readyz', 'Stopped'], ['GET /livez', 'passed']);
  assert.equal(app.tracked, [CALL]);
});

test.run();
