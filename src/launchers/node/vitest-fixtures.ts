/**
 * A fixture with the scope of a file or a worker is a set-up, but runs in the first test that needs it. Vitest does not
 * say when, so this finds such fixtures where tests are declared.
 */
import type { Fixture } from './fixture.js';

type Use = (value: unknown) => Promise<void>;

interface Definition {
  readonly scope?: string;
  value: unknown;
}

/** An array before Vitest 4.1. */
type Definitions = readonly Definition[] | { get(suite: unknown): ReadonlyMap<string, Definition> };

/** Collects the tests of one `describe`. It runs after the collector of the enclosing `describe`. */
export interface Collector {
  readonly type: string;
  readonly suite?: unknown;
  readonly tasks: Collector[];
  test: ((...given: unknown[]) => unknown) & { readonly fn: (...given: unknown[]) => unknown };
}

const seen = new WeakSet<object>();

/** `running` returns the fixtures whose clusters are in use. */
export function watchScopedFixtures(collector: Collector, running: () => Fixture[]): void {
  if (collector.type !== 'collector' || seen.has(collector)) return;
  seen.add(collector);
  const { test, tasks } = collector;
  function fn(this: { fixtures?: Definitions } | undefined, ...given: unknown[]): unknown {
    const all = this?.fixtures ?? [];
    for (const definition of 'get' in all ? all.get(collector.suite).values() : all) enclose(definition, running);
    return test.fn.apply(this, given);
  }
  collector.test = Object.assign(test.bind(undefined), { fn });
  Object.setPrototypeOf(collector.test, test);
  for (const task of tasks) watchScopedFixtures(task, running);
  tasks.push = (...later) => {
    for (const task of later) watchScopedFixtures(task, running);
    return Array.prototype.push.apply(tasks, later);
  };
}

function enclose(definition: Definition, running: () => Fixture[]): void {
  const { scope = 'test', value } = definition;
  if (scope === 'test' || typeof value !== 'function' || seen.has(value)) return;
  const prepare = value as (context: unknown, use: Use) => unknown;
  const enclosed = async (context: unknown, use: Use): Promise<unknown> => {
    const fixtures = running();
    const end = (): Promise<unknown> => Promise.all(fixtures.map((fixture) => fixture.endHooks(definition)));
    await Promise.all(fixtures.map((fixture) => fixture.beginHooks(definition, 'set-up')));
    try {
      return await prepare(context, (prepared) => end().then(() => use(prepared)));
    } finally {
      await end();
    }
  };
  seen.add(enclosed);
  definition.value = enclosed;
}
