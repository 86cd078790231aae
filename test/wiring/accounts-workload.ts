/** Callers of a definition who share a few keys. The model is the list of the states that each account has had. */
import assert from 'node:assert/strict';
import { must } from '../../src/base/errors/assert.ts';
import { PULL_WINDOW_BYTES } from '../../src/consensus/node/node-store.ts';
import type { CallOptions, ReadOptions } from '../../src/index.ts';
import type { Draw } from '../../src/simulation/workloads/user-options.ts';
import type { Account } from '../support/machines/accounts-machine.ts';
import { checkUnserved, codeOf, drawFirstAttempt, read, send, valueOf, write } from './calls.ts';
import type { Call, Outcome } from './calls.ts';
import type { Consistency, Deployment, Endpoint, Workload } from './roles.ts';

const KEYS = ['a', 'A', 'a,1', 'ü/ b'];
const QUERIES = ['read', 'audit'] as const;
const CALLS_PER_CALLER = 8;
/** Three times as much as a store pulls at once. */
const BALLAST = { entries: 24, text: 'x'.repeat(PULL_WINDOW_BYTES / 8) };

interface Command {
  readonly name: 'add' | 'fail';
  readonly key: string;
  readonly amount: number;
}

interface Receipt {
  readonly account: Account;
  readonly now: number;
}

interface Query {
  readonly query: (typeof QUERIES)[number];
  readonly key: string;
  readonly label: number;
}

interface Report {
  readonly query: string;
  readonly label: number;
  readonly account: Account;
}

interface Tagged {
  readonly result: Report;
  readonly tag: string;
}

const ROUTES = ['library', 'library', 'body', 'header'] as const;

/** Over HTTP, a request id travels in the body or in a header. */
type Route = (typeof ROUTES)[number];

export class AccountsWorkload implements Workload {
  readonly rounds = {
    'commands and queries': () => this.#mixCalls(),
    'repeated requests': () => this.#repeatRequests(),
    'waiting queries': () => this.#waitForChanges(),
  };
  readonly #deployment: Deployment;
  readonly #callers: readonly Draw[];
  readonly #draw: Draw;
  readonly #histories = new Map<string, Account[]>(KEYS.map((key) => [key, [{ key, changes: 0, total: 0 }]]));
  /** The commands that had a request id of their own. */
  readonly #identified: { requestId: string; command: Command; receipt: Receipt }[] = [];
  #requests = 0;

  constructor(deployment: Deployment, newDraw: () => Draw) {
    this.#deployment = deployment;
    this.#draw = newDraw();
    this.#callers = Array.from({ length: 4 }, newDraw);
  }

  async checkState(endpoint: Endpoint, consistency: Consistency): Promise<void> {
    for (const route of endpoint.url === null ? (['library'] as const) : (['library', 'body'] as const)) {
      const checks = KEYS.map(async (key, label) => {
        const query = { query: 'read', key, label } as const;
        const report = await read((wait) => ask(endpoint, route, query, { ...wait, consistency }));
        assert.deepEqual(report, this.#expected(query));
      });
      await Promise.all(checks);
    }
  }

  checkCutOff(endpoint: Endpoint): Promise<void> {
    const query = this.#drawQuery(this.#draw);
    const command = { name: 'fail', key: query.key, amount: 1 } as const;
    const overHttp: Call[] = [
      (wait) => ask(endpoint, 'body', query, wait),
      (wait) => run(endpoint, 'body', command, wait),
      (wait) => send(endpoint.url, 'POST /v1/calls/read?waitMs=0', { ...wait, ...argsOf(query) }),
      (wait) => send(endpoint.url, 'GET /v1/calls', wait),
    ];
    return checkUnserved({
      read: (wait) => ask(endpoint, 'library', query, wait),
      others: [(wait) => run(endpoint, 'library', command, wait), ...(endpoint.url === null ? [] : overHttp)],
    });
  }

  async lengthenLog(): Promise<void> {
    const endpoint = this.#draw.pick(this.#deployment.writers());
    for (let entry = 0; entry < BALLAST.entries; entry += 1)
      valueOf(await write({}, (options) => endpoint.client(options).ballast(BALLAST.text)));
    await this.#addAlone(this.#draw.pick(KEYS));
  }

  migrate(): void {
    for (const key of KEYS) if (this.#current(key).changes > 0) this.#apply(key, this.#current(key).total);
  }

  /** The results give the order of the commands. Each read must show a state of that order, and no outdated one. */
  async #mixCalls(): Promise<void> {
    const added: { command: Command; account: Account }[] = [];
    const seen: Account[] = [];
    const known = new Map(KEYS.map((key) => [key, this.#current(key).changes]));
    const observe = ({ key, changes }: Account): unknown => known.set(key, Math.max(known.get(key) ?? 0, changes));
    const call = async (draw: Draw): Promise<void> => {
      const query = this.#drawQuery(draw);
      const { key } = query;
      const before = must(known.get(key), key);
      if (draw.chance(0.4)) {
        const consistency = draw.chance(0.3) ? 'local' : 'linearizable';
        const account = await this.#readAnywhere(draw, query, consistency);
        assert.ok(consistency === 'local' || account.changes >= before, `a stale read of ${key}`);
        if (consistency !== 'local') observe(account);
        seen.push(account);
        return;
      }
      const command = { name: draw.chance(0.15) ? 'fail' : 'add', key, amount: draw.integer(1, 1_000) } as const;
      if (command.name === 'fail') return this.#fail(draw, command);
      const account = await this.#add(draw, command);
      assert.ok(account.changes > before, `a command on ${key} took effect before it was called`);
      observe(account);
      added.push({ command, account });
    };
    await Promise.all(
      this.#callers.map(async (draw) => {
        for (let count = 0; count < CALLS_PER_CALLER; count += 1) await call(draw);
      }),
    );
    added.sort((one, other) => one.account.changes - other.account.changes);
    for (const { command, account } of added) assert.deepEqual(account, this.#apply(command.key, command.amount));
    for (const account of seen) assert.deepEqual(account, this.#history(account.key)[account.changes]);
  }

  async #readAnywhere(draw: Draw, query: Query, consistency: Consistency): Promise<Account> {
    const route = draw.pick(ROUTES);
    let place = draw.integer(0, 1_000);
    const { account, ...echo } = await read((wait) => {
      const endpoints = route === 'library' ? this.#deployment.readers() : this.#deployment.writers();
      place += 1;
      return ask(must(endpoints[place % endpoints.length], 'an endpoint'), route, query, { ...wait, consistency });
    });
    assert.deepEqual({ ...echo, key: account.key }, query);
    return account;
  }

  /** A request id returns its first result at any endpoint, whatever has happened since, and fits no other command. */
  async #repeatRequests(): Promise<void> {
    await this.#mixCalls();
    if (this.#identified.length === 0) return;
    const repeats = this.#callers.map(async (draw, caller) => {
      const { requestId, command, receipt } = draw.pick(this.#identified);
      const endpoint = draw.pick(this.#deployment.writers());
      const route = must(ROUTES[caller], 'a route for each caller');
      const sendAgain = (again: Command): Promise<Outcome<Receipt>> =>
        write({ requestId }, (options) => run(endpoint, route, again, options));
      assert.deepEqual(valueOf(await sendAgain(command)), receipt);
      assert.equal(codeOf(await sendAgain({ ...command, amount: -1 })), 'InvalidArgument');
    });
    await Promise.all(repeats);
  }

  /** Queries that differ in one part each wait at one endpoint. Every key then changes once. */
  async #waitForChanges(): Promise<void> {
    const endpoint = this.#draw.pick(this.#deployment.writers());
    const queries = KEYS.flatMap((key) =>
      QUERIES.flatMap((query) => [1, 1, 2].map((label) => ({ query, key, label }))),
    );
    const ended = new AbortController();
    const watcher = endpoint.watch({ signal: ended.signal });
    const subscribe = async (query: Query): Promise<() => Promise<unknown[]>> => {
      const poll = (parameters: string): Promise<Tagged> =>
        read((wait) =>
          send(endpoint.url, `POST /v1/calls/${query.query}?${parameters}`, { ...wait, ...argsOf(query) }),
        );
      const watch = watcher[query.query](query.key, query.label);
      const [first, watched] = await Promise.all([poll('waitMs=0'), watch.next()]);
      assert.deepEqual([first.result, watched.value], [this.#expected(query), this.#expected(query)]);
      assert.deepEqual(await poll(`waitMs=5&after=${first.tag}`), first);
      return async () => {
        const [polled, next] = await Promise.all([poll(`waitMs=300000&after=${first.tag}`), watch.next()]);
        return [polled.result, next.value as unknown];
      };
    };
    const changeAll = async (): Promise<void> => {
      for (const key of KEYS) await this.#addAlone(key);
    };
    try {
      const waits = await Promise.all(queries.map(subscribe));
      const [results] = await Promise.all([Promise.all(waits.map((wait) => wait())), changeAll()]);
      assert.deepEqual(
        results,
        queries.map((query) => [this.#expected(query), this.#expected(query)]),
      );
    } finally {
      ended.abort();
    }
    assert.equal((await watcher.read('a', 1).next()).done, true, 'an aborted watch has ended');
  }

  async #addAlone(key: string): Promise<void> {
    const amount = this.#draw.integer(1, 1_000);
    assert.deepEqual(await this.#add(this.#draw, { name: 'add', key, amount }), this.#apply(key, amount));
  }

  async #add(draw: Draw, command: Command): Promise<Account> {
    const endpoint = draw.pick(this.#deployment.writers());
    const route = draw.pick(ROUTES);
    const now = draw.integer(1, 1_000_000);
    const first = drawFirstAttempt(draw, `request-${(this.#requests += 1)}`);
    const receipt = valueOf(await write(first, (options) => run(endpoint, route, command, { ...options, now })));
    if (route === 'library') assert.equal(receipt.now, now);
    if (first.requestId !== undefined) this.#identified.push({ requestId: first.requestId, command, receipt });
    return receipt.account;
  }

  async #fail(draw: Draw, command: Command): Promise<void> {
    const endpoint = draw.pick(this.#deployment.writers());
    const route = draw.pick(ROUTES);
    const outcome = await write({}, (options) => run(endpoint, route, command, options));
    assert.ok('code' in outcome, 'the command fails');
    assert.deepEqual(
      [outcome.code, outcome.message, outcome.details['command']],
      [route === 'library' ? 'InvalidArgument' : 'CallFailed', `refused ${command.amount} for ${command.key}`, 'fail'],
    );
  }

  #drawQuery(draw: Draw): Query {
    return { query: draw.pick(QUERIES), key: draw.pick(KEYS), label: draw.integer(0, 1_000) };
  }

  #history(key: string): Account[] {
    return must(this.#histories.get(key), key);
  }

  #current(key: string): Account {
    return must(this.#history(key).at(-1), key);
  }

  #expected({ query, key, label }: Query): Report {
    return { query, label, account: this.#current(key) };
  }

  #apply(key: string, amount: number): Account {
    const { changes, total } = this.#current(key);
    this.#history(key).push({ key, changes: changes + 1, total: total + amount });
    return this.#current(key);
  }
}

const argsOf = ({ key, label }: Query): { body: object } => ({ body: { args: [key, label] } });

async function ask(endpoint: Endpoint, route: Route, query: Query, options: ReadOptions): Promise<Report> {
  if (route === 'library') return endpoint.client(options)[query.query](query.key, query.label);
  const call = `POST /v1/calls/${query.query}${options.consistency === 'local' ? '?consistency=local' : ''}`;
  return (await send<{ result: Report }>(endpoint.url, call, { ...options, ...argsOf(query) })).result;
}

async function run(
  endpoint: Endpoint,
  route: Route,
  { name, key, amount }: Command,
  options: CallOptions & { now?: number },
): Promise<Receipt> {
  if (route === 'library') return endpoint.client(options)[name](key, amount);
  const { requestId } = options;
  // The header cannot name a generated id.
  const isInHeader = route === 'header' && requestId?.startsWith('request-') === true;
  const request = isInHeader
    ? { body: { args: [key, amount] }, headers: { 'Idempotency-Key': requestId } }
    : { body: { args: [key, amount], requestId } };
  return (await send<{ result: Receipt }>(endpoint.url, `POST /v1/calls/${name}`, { ...options, ...request })).result;
}
