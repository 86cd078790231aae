/** A query reads through light drafts, and a user sees no difference from full ones. */
import { isDraft } from 'immer';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { CollectionDrafts } from '../../src/definitions/drafts/collections.ts';
import { CollectionContainer, type Container } from '../../src/definitions/drafts/containers.ts';
import { withCloneableDrafts } from '../../src/definitions/drafts/libraries.ts';
import { createProxy } from '../../src/definitions/drafts/proxies.ts';
import { copyDrafts, Transaction } from '../../src/definitions/drafts/transaction.ts';
import { FORMAT_RULES, NEWEST_FORMAT } from '../../src/definitions/format-rules.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { rootPath } from '../../src/definitions/values/values.ts';
import { collectGarbage } from '../support/runtime/memory.ts';
import { show } from './random-commands.ts';
import { randomQuery, randomState } from './random-queries.ts';
import { command, query } from './replicas.ts';

const test = suite('light drafts');
const SEEDS = 600;

/** Its command and its query both run `work`. */
function replicaOf<State extends object>(state: () => State, work: (state: State) => unknown) {
  const run = (root: object) => work(root as State);
  return defineStateMachine({
    name: 'reader',
    state: (): object => state(),
    commands: { asCommand: run },
    queries: { asQuery: run },
  })();
}

/** Full drafts that refuse writes. They cannot give copies, such as dates. */
function queryFullDrafts(state: object, work: (state: object) => unknown): unknown {
  const collections = new CollectionDrafts(true);
  const createDraft = (container: Container) =>
    container instanceof CollectionContainer ? collections.create(container) : createProxy(container as never);
  const rules = FORMAT_RULES[NEWEST_FORMAT];
  const transaction = new Transaction(state, { rules, history: null, warn: () => undefined, createDraft });
  try {
    return withCloneableDrafts(() => copyDrafts(work(transaction.root), rootPath('result')));
  } catch (error) {
    return `threw: ${(error as Error).message}`;
  } finally {
    transaction.end();
  }
}

test('generated queries that try writes get the results and errors of full drafts', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const state = () => randomState(seed, false);
    const work = (root: object) => randomQuery(root, seed, true);
    const replica = replicaOf(state, work);
    assert.is(show(query(replica, 'asQuery')), show(queryFullDrafts(state(), work)), `seed ${seed}`);
    assert.is(show(replica.state()), show(state()), `seed ${seed}`);
  }
});

test('generated queries that change their dates and bytes get the results of commands, and leave the state', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const state = () => randomState(seed, true);
    const replica = replicaOf(state, (root) => randomQuery(root, seed, false));
    const result = show(query(replica, 'asQuery'));
    assert.is(show(replica.state()), show(state()), `seed ${seed}`);
    assert.is(result, show(command(replica, 'asCommand')), `seed ${seed}`);
  }
});

test('a draft throws after its query, in the next one too', () => {
  const kept: object[] = [];
  const uses = [(draft: { id?: number }) => draft.id, (draft: object) => 'id' in draft, Object.keys];
  const replica = replicaOf(
    () => ({ jobs: new Map([[1, { id: 1, tags: ['a'] }]]) }),
    ({ jobs }) => (kept.length > 0 ? kept[0] : void kept.push(...jobs.values(), must(jobs.get(1), 'the job').tags)),
  );
  query(replica, 'asQuery');
  for (const use of uses) {
    assert.throws(() => use(must(kept[0], 'the draft')), /state\.jobs\.get\(1\) was used after/);
    assert.throws(() => use(must(kept[1], 'the draft')), /state\.jobs\.get\(1\)\.tags was used after/);
  }
  assert.match(String(query(replica, 'asQuery')), /threw: state\.jobs\.get\(1\) was used after/);
});

test("a query's result has the limit of 200 levels, also where it shares them with the state", () => {
  const wrap = (value: unknown, levels: number): unknown => (levels === 0 ? value : wrap([value], levels - 1));
  for (const leaf of [1, new Date(1), new Set()])
    for (let levels = 48; levels < 54; levels += 1) {
      const replica = replicaOf(
        () => ({ deep: wrap(leaf, 150) }),
        ({ deep }) => wrap(deep, levels),
      );
      const result = query(replica, 'asQuery');
      assert.is(show(result), show(command(replica, 'asCommand')));
      assert.is(String(result).includes('nested more than 200 levels'), levels > (leaf === 1 ? 51 : 50));
    }
});

test('a result keeps dates, bytes, undefined and fields that look like their tags, and has no shared parts', () => {
  const record = {
    at: new Date(5),
    never: undefined,
    list: [undefined, new Date(-1), Buffer.of(1, 255), new Uint8Array(3)],
  };
  for (const value of [record, { $: 5 }, [{ $: null }, record], { $: new Date(5) }, new Date(Number.NaN), undefined]) {
    const result = query(
      replicaOf(
        () => ({ value, plain: {} }),
        (state) => [state.value, state.plain, state.plain],
      ),
      'asQuery',
    ) as unknown[];
    assert.is(show(result[0]), show(value));
    assert.is.not(result[1], result[2]);
  }
});

test("a query may return the user's own proxy that has a default for every key", () => {
  for (const fallback of [0, null, []]) {
    const replica = replicaOf(
      () => ({}),
      () => new Proxy({ done: 1 }, { get: (counts, name) => (Reflect.get(counts, name) as unknown) ?? fallback }),
    );
    assert.equal(query(replica, 'asQuery'), { done: 1 });
  }
});

test('a draft that a query has kept lets the drafts of its siblings be collected', async () => {
  const records = () => [{ id: 0 }, { id: 1 }];
  const state = () => ({
    list: records(),
    fields: Object.fromEntries(records().entries()),
    map: new Map(records().entries()),
  });
  const kept: unknown[] = [];
  const siblings: WeakRef<object>[] = [];
  const replica = replicaOf(state, ({ list, fields, map }) => {
    for (const [first, second] of [list, Object.values(fields), map.values()] as Iterable<object>[]) {
      kept.push(first);
      siblings.push(new WeakRef(must(second, 'each has two records')));
    }
  });
  assert.is(query(replica, 'asQuery'), undefined);
  // A new `WeakRef` keeps its target until the end of the task.
  await new Promise(setImmediate);
  collectGarbage();
  assert.equal(
    siblings.map((sibling) => sibling.deref() === undefined),
    [true, true, true],
  );
  for (const draft of kept) assert.throws(() => (draft as { id: number }).id, /after its command or query/);
});

test('a draft that was frozen after immer had seen it stays readable after its query', () => {
  const kept: object[] = [];
  const replica = replicaOf(
    () => ({ user: { name: 'ann' } }),
    ({ user }) => isDraft(user) && kept.push(Object.freeze(user)),
  );
  assert.is(query(replica, 'asQuery'), 1);
  assert.equal(kept.map(Object.entries), [[['name', 'ann']]]);
});

test.run();
