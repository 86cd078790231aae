/** The kinds of rows in the table, and the assertions that they share. */
import * as assert from 'uvu/assert';
import type { Cluster, ClusterOptions } from '../../src/index.ts';
import { withSharedCluster } from '../support/clusters.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { readProjectFile } from '../support/project/repository.ts';

export type Evidence = () => void | Promise<void>;
export type OnCluster = (body: (cluster: Cluster) => Promise<void>) => Evidence;

/** For a method that reads, writes or configures, and is neither a wait nor a fault. */
export const PLAIN = {};

/** Evidence, by the claim that it supports. */
export type Row = Readonly<Record<string, Evidence>>;

/** Requires a row for each method. */
export type MethodRows<Api> = {
  readonly [
    Name in keyof Api & string as NonNullable<Api[Name]> extends (...given: never[]) => unknown ? Name : never
  ]: Row;
};

/** A wait that ends too early is noticed within this time. A slow machine cannot make a correct one fail. */
const OBSERVED_MS = 150;
export const PATIENT = { timeoutMs: 120_000 };

/** Shows that `waiting` stays pending, and that it resolves after `fulfil`. */
export async function waitsUntil<Result>(waiting: Promise<Result>, fulfil: () => Promise<unknown>): Promise<Result> {
  const settled = waiting.then(() => 'resolved', String);
  const state = await withDeadline('the wait', OBSERVED_MS, settled).catch(() => 'pending');
  assert.is(state, 'pending', `the wait ended while its condition was false: ${state}`);
  await fulfil();
  return waiting;
}

/** The warnings that `warns` has not claimed. */
const warnings: string[] = [];

/** Runs rows on a shared cluster. A row fails if it causes a warning outside `warns`. */
export function onCluster(options: ClusterOptions): OnCluster {
  return (body) => async () => {
    const emitWarning = process.emitWarning.bind(process);
    warnings.length = 0;
    process.emitWarning = (warning) => void warnings.push(String(warning));
    try {
      await withSharedCluster('row', { proposalTimeoutMs: PATIENT.timeoutMs, ...options }, body);
      assert.equal(warnings, []);
    } finally {
      process.emitWarning = emitWarning;
    }
  };
}

/** Shows that the call succeeds with exactly one warning. */
export async function warns(call: () => Promise<unknown>, expected: string): Promise<void> {
  const earlier = warnings.length;
  await call();
  await eventually(() => warnings.length > earlier, `a warning with "${expected}"`);
  const emitted = warnings.splice(earlier);
  assert.is(emitted.length, 1, `expected one warning with "${expected}", but got ${emitted.length}`);
  assert.match(emitted.join(), expected);
}

export async function refuses(call: Promise<unknown>, expected: string): Promise<void> {
  const error = await call.then(
    () => assert.unreachable(`expected a refusal with "${expected}"`),
    (thrown: unknown) => thrown as { code: string; message: string },
  );
  assert.is(error?.code, 'InvalidArgument');
  assert.match(error?.message ?? '', expected);
}

/** A call up to its title: at the top level, or with a template in a loop. `test.skip` does not match. */
const TEST_START = /^\w+\(\s*['"]|^ {2}\w+\(`/m;

/** Refers to the test in `test/FILE.test.ts` whose title starts with `title`. Its body must contain `code`. */
export function shownBy(file: string, title: string, code: string): Evidence {
  return () => {
    const source = readProjectFile(`test/${file}.test.ts`) ?? '';
    const body = source.split(TEST_START).find((each) => each.startsWith(title));
    assert.ok(body, `test/${file}.test.ts has no test "${title}"`);
    assert.ok(body.includes(code), `the test "${title}" does not contain ${code}`);
  };
}
