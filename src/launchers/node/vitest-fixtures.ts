/**
 * A fixture with the scope of a file or a worker is a set-up, but runs in the first test that needs it. Vitest does not
 * say when, so this finds such fixtures where tests are declared.
 */
import type { TestAPI } from 'vitest';
import type { Fixture } from './fixture.ts';
import { check } from './vitest-events.ts';

type Use = (value: unknown) => Promise<void>;

interface Definition {
  readonly scope?: string;
  value: unknown;
}

/** An array before Vitest 4.1. */
type Definitions = readonly Definition[] | { get(suite: unknown): ReadonlyMap<string, Definition> };

/** The `this` of the function that declares a test. */
type Declaration = { readonly fixtures?: Definitions } | undefined;

/** Collects the tests of one `describe`. It runs after the collector of the enclosing `describe`. */
export interface Collector {
  readonly type: string;
  readonly suite?: unknown;
  readonly tasks: Collector[];
  test: ((...given: unknown[]) => unknown) & { readonly fn: (...given: unknown[]) => unknown };
}

const PROBE = 'a value';

const seen = new WeakSet<object>();

/** Declares a test with a fixture, which a stand-in takes instead of Vitest, to see that such fixtures can be found. */
export function checkScopedFixtures(collector: Collector, base: TestAPI): void {
  check.expectShape('suite', collector, { type: 'string', tasks: 'array', test: 'function' });
  check.expectShape('suite.test', collector.test, { fn: 'function' });
  if (collector.type !== 'collector') throw check.error(`suite.type has changed to "${collector.type}"`);
  const { test } = collector;
  let found: Definition[] = [];
  function fn(this: Declaration): void {
    found = definitionsOf(this, collector);
  }
  collector.test = Object.assign(() => undefined, { fn });
  try {
    base.extend({ probe: [PROBE, { auto: false, scope: 'test' }] })('probe', () => undefined);
  } finally {
    collector.test = test;
  }
  if (!found.some(({ scope, value }) => scope === 'test' && value === PROBE))
    throw check.error('the fixtures of test.extend() cannot be found');
}

/** `running` returns the fixtures whose clusters are in use. */
export function watchScopedFixtures(collector: Collector, running: () => Fixture[]): void {
  if (collector.type !== 'collector' || seen.has(collector)) return;
  seen.add(collector);
  const { test, tasks } = collector;
  function fn(this: Declaration, ...given: unknown[]): unknown {
    for (const definition of definitionsOf(this, collector)) enclose(definition, running);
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

function definitionsOf(declaration: Declaration, { suite }: Collector): Definition[] {
  const all = declaration?.fixtures ?? [];
  return 'get' in all ? [...all.get(suite).values()] : Array.from(all);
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
