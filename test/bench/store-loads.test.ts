/** Every write of `bench ops` changes the state, since the store has a shortcut for a write that does not. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { benchmark, storeLoads, type Load } from '../../bench/index.ts';
import type { MetadataStore } from '../../src/index.ts';

const test = suite('loads of bench ops');

const WRITES = 40;

type Method = (...given: unknown[]) => Promise<unknown>;

/** Reads the record that a call of the store writes, without its timestamps. */
async function readTarget(store: MetadataStore, method: string, [first, second]: unknown[]): Promise<string> {
  const fields = [first].flat()[0] as { id?: number; topic?: string; partition?: number; groupId: string };
  const read = (): Promise<unknown> => {
    if (method === 'commitOffsets') return store.groups.fetchOffsets(fields.groupId);
    if (method.endsWith('Broker')) return store.getBroker(fields.id ?? Number(first));
    if (method.endsWith('Topic')) return store.getTopic(String(first));
    return store.getPartition(fields.topic ?? String(first), fields.partition ?? Number(second));
  };
  const record = await read().catch(() => null);
  return JSON.stringify(record ?? null, (key, value: unknown) => (/At$|Time/.test(key) ? undefined : value));
}

test('each write changes its record, even after the other loads on the same cluster', async () => {
  let isMeasured = false;
  let checked = 0;
  const checking = <Target extends object>(target: Target, store: MetadataStore): Target =>
    new Proxy({} as Target, {
      get(_, method: string) {
        if (method === 'groups') return checking(store.groups, store);
        const call = (Reflect.get(target, method) as Method).bind(target);
        if (!isMeasured) return call;
        return async (...given: unknown[]) => {
          const before = await readTarget(store, method, given);
          await call(...given);
          assert.is.not(await readTarget(store, method, given), before, `${method} changed nothing`);
          checked += 1;
        };
      },
    });
  let store: MetadataStore | undefined;
  const loads = storeLoads
    .filter(({ name }) => !name.startsWith('get'))
    .map((load): Load => ({
      ...load,
      maxOperations: WRITES,
      async setup(context) {
        assert.equal(await context.store.groups.list(), [], 'an earlier load has left its groups');
        return load.setup?.({ ...context, store: (store ??= checking(context.store, context.store)) });
      },
      operation(context, sequence) {
        isMeasured = true;
        const result = load.operation({ ...context, store: store ?? context.store }, sequence);
        isMeasured = false;
        return result;
      },
    }));
  const { measurements } = await benchmark(loads, {
    nodes: [1],
    clients: [1],
    warmUpMs: 0,
    runMs: 600_000,
    repeats: 1,
  });
  assert.equal(
    measurements.flatMap(({ firstError }) => firstError ?? []),
    [],
  );
  assert.is(checked, loads.length * WRITES);
});

test.run();
