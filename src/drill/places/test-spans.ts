/** Which test a request belongs to, and what stands for a test in the id of a place. */
import { hash } from 'node:crypto';
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { createLabeller, labelOf, type Naming } from './names.ts';
import type { TestSpan, Recording } from '../recording.ts';

const MAX_KEY_LENGTH = 100;

/** Returns the innermost running tests: a subtest's parents, whose names are prefixes of its name, are dropped. */
export function innermostOf<Test extends { readonly name: string }>(running: readonly Test[]): Test[] {
  const isAround = (outer: Test, { name }: Test): boolean =>
    name.startsWith(outer.name) && /^[/(]|^ > /.test(name.slice(outer.name.length));
  return running.filter((test) => !running.some((other) => isAround(test, other)));
}

/** The tests running at time `at`. There are several only if they ran concurrently. */
function testsAt({ tests = [] }: Pick<Recording, 'tests'>, at: number): TestSpan[] {
  return innermostOf(tests.filter(({ startedAt, endedAt }) => startedAt <= at && at <= endedAt));
}

/** The name of the test running at time `at`. Null during set-up, or if no launcher has marked the tests. */
export function testNameAt(recording: Pick<Recording, 'tests'>, at: number): string | null {
  const names = testsAt(recording, at).map(({ name }) => name);
  return names.length === 0 ? null : names.join(' or ');
}

/**
 * Returns a function that gives the label of the test that began last, since a test's work may continue after its end.
 * The label is empty before the first test, and if tests ran concurrently.
 */
export function createTestFinder({ tests = [] }: Pick<Recording, 'tests'>, naming: Naming): (at: number) => string {
  const label = createLabeller(naming);
  const labels = tests.map(({ name }) => label(name));
  const isParallel = tests.some((test, at) => {
    const before = tests[at - 1];
    return before !== undefined && before.endedAt > test.startedAt && innermostOf([before, test]).length > 1;
  });
  return (at) => (isParallel ? '' : (labels[tests.findLastIndex(({ startedAt }) => startedAt <= at)] ?? ''));
}

/**
 * The time that assigns a request to a test. A Fetch may wait from one test into the next, so a delivery counts at its
 * response.
 */
export function timeOfWork({ at, answeredAt, delivered }: ClientRequest): number {
  return delivered.length > 0 ? answeredAt : at;
}

/** Groups items by test name. Items between tests are dropped. */
export function byTest<Item>(
  items: readonly Item[],
  recording: Pick<Recording, 'tests'>,
  requestOf: (item: Item) => ClientRequest,
): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const request = requestOf(item);
    for (const { name } of testsAt(recording, timeOfWork(request))) {
      groups.getOrInsert(name, []).push(item);
    }
  }
  return groups;
}

/**
 * Maps each test's label to a key of letters, digits and dots, which needs no quotes in a shell or a file. A digest
 * distinguishes tests that differ only in other characters.
 */
export function keysOfTests(labels: Iterable<string>): Map<string, string> {
  const wordsOf = (label: string): string => label.replace(/[^\p{L}\p{N}_.]+/gu, '-').replace(/^-|-$/g, '');
  const all = [...new Set(labels)];
  const uses = new Map<string, number>();
  for (const words of all.map(wordsOf)) uses.set(words, (uses.get(words) ?? 0) + 1);
  const keyOf = (label: string): string => {
    const words = wordsOf(label);
    if (words !== '' && words.length <= MAX_KEY_LENGTH && uses.get(words) === 1) return words;
    const digest = hash('sha256', label).slice(0, 6);
    return `${Array.from(words).slice(0, MAX_KEY_LENGTH).join('')}-${digest}`;
  };
  return new Map(all.map((label) => [label, keyOf(label)]));
}

/**
 * Returns a quiet run without the tests that never began in `run`. The time after a test counts as part of it, since
 * its work may continue. Tests with the same name pattern are all kept if one of them has begun.
 */
export function withoutUnbegun(quiet: Recording, run: Recording, naming: Naming): Recording {
  const { tests = [] } = quiet;
  const labelOfTest = ({ name }: TestSpan): string => labelOf(naming, name);
  const known = new Set(tests.map(labelOfTest));
  const begun = new Set(run.tests?.map(labelOfTest));
  // Keep everything if the run has a test with an unknown name, which could be any test of the quiet run.
  if (begun.size === known.size || !begun.isSubsetOf(known)) return quiet;
  const kept = new Set(tests.filter((test) => begun.has(labelOfTest(test))));
  const lastEnd = tests.reduce((last, { endedAt }) => Math.max(last, endedAt), 0);
  const stays = (request: ClientRequest): boolean => {
    const at = timeOfWork(request);
    const latest = tests.findLast(({ startedAt }) => startedAt <= at);
    if (latest === undefined || kept.has(latest)) return true;
    // Keep the writes after the last test: a runner that stops early still runs its teardown.
    return at > lastEnd ? request.batches.length > 0 : testsAt(quiet, at).some((test) => kept.has(test));
  };
  const calls = (quiet.calls ?? []).filter(({ at }) => {
    const latest = tests.findLast(({ startedAt }) => startedAt <= at);
    return latest === undefined || kept.has(latest);
  });
  return { ...quiet, tests: [...kept], calls, requests: quiet.requests.filter(stays) };
}
