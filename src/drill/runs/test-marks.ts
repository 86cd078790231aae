/** Records when the tests on one cluster begin and end, as their launchers report it. */
import { printable } from '../../base/text/printable.ts';
import { Date } from '../../base/time/real-time.ts';
import { innermostOf } from '../places/test-spans.ts';
import type { TestSpan } from '../recording.ts';

/** Test names are truncated, since a parametrised name may contain a whole message. */
const MAX_NAME_LENGTH = 300;
const MAX_TESTS = 100_000;

interface Marked {
  readonly name: string;
  readonly startedAt: number;
  endedAt: number | null;
}

export class TestMarks {
  /** Called when a test begins. The test waits until the promise resolves. */
  onBegin: (name: string) => Promise<void> = () => Promise.resolve();
  readonly #hide: (text: string) => string;
  #tests: Marked[] = [];
  /** Running tests, by the name that the launcher gave. */
  readonly #running = new Map<string, Marked>();
  readonly #uses = new Map<string, number>();

  /** `hide` replaces the passwords in a name. */
  constructor(hide: (text: string) => string = String) {
    this.#hide = hide;
  }

  /** How many tests have begun. */
  get count(): number {
    return this.#tests.length;
  }

  /** The names of the tests that run now, without those that wait for a subtest. */
  get running(): string[] {
    return innermostOf([...this.#running.values()]).map(({ name }) => name);
  }

  async begin(given: string): Promise<void> {
    if (this.#running.has(given) || this.count >= MAX_TESTS) return;
    const test = { name: this.#nameFor(given), startedAt: Date.now(), endedAt: null };
    this.#tests.push(test);
    this.#running.set(given, test);
    await this.onBegin(test.name);
  }

  end(given: string): void {
    const test = this.#running.get(given);
    if (test !== undefined) test.endedAt = Date.now();
    this.#running.delete(given);
  }

  /** The tests of a run that has ended at this time. */
  until(end: number): TestSpan[] {
    return this.#tests
      .filter(({ startedAt }) => startedAt <= end)
      .map((test) => ({ ...test, endedAt: Math.min(test.endedAt ?? end, end) }));
  }

  /** Forgets all tests before the next run. */
  clear(): void {
    this.onBegin = () => Promise.resolve();
    this.#tests = [];
    this.#running.clear();
    this.#uses.clear();
  }

  /** Makes a name unique by numbering repeats. */
  #nameFor(given: string): string {
    const hidden = this.#hide(given);
    const name = printable(hidden.length > MAX_NAME_LENGTH ? `${hidden.slice(0, MAX_NAME_LENGTH)}…` : hidden);
    const use = (this.#uses.get(name) ?? 0) + 1;
    this.#uses.set(name, use);
    return use === 1 ? name : `${name} (${use})`;
  }
}
