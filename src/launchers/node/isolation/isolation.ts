/**
 * Decides when the cluster is emptied, and what joins its baseline. Whatever runs at the same time shares the cluster,
 * so it is emptied only while no test and no hook of a group is running.
 */
import { messageOf } from '../../../base/errors/errors.ts';

/** The `beforeAll` or the `afterAll` hooks of one group. */
export type Hooks = 'set-up' | 'teardown';

export interface Steps {
  /** Resolves once the cluster runs. */
  start(): Promise<unknown>;
  empty(): Promise<void>;
  /** Resolves with a function that adds to the baseline whatever has changed since this call. */
  watchChanges(hooks: Hooks): Promise<() => Promise<void>>;
}

export class Isolation {
  readonly #steps: Steps;
  readonly #tests = new Set<object>();
  readonly #hooks = new Set<object>();
  #lastStep: Promise<void> = Promise.resolve();
  /**
   * The current watch for changes. It ends only when something else begins, so the set-ups of nested groups count as
   * one.
   */
  #watch: { readonly hooks: Hooks; readonly keep: () => Promise<void> } | null = null;
  #content: 'nothing' | 'set-up' | 'leftovers' = 'set-up';
  #group: unknown = null;
  #isPostponed = false;
  #catchingUp: Promise<void> | null = null;

  constructor(steps: Steps) {
    this.#steps = steps;
  }

  get #isIdle(): boolean {
    return this.#tests.size + this.#hooks.size === 0;
  }

  /** Everything from the start of the cluster to the first test is a set-up. */
  noteStart(keep: () => Promise<void>): void {
    this.#watch = { hooks: 'set-up', keep };
  }

  /** `group`: anything that is the same for the tests of one `describe`. */
  beginTest(test: object, group: unknown): Promise<void> {
    void this.catchUp();
    const wasIdle = this.#isIdle;
    this.#tests.add(test);
    if (!wasIdle) return this.#lastStep.then(() => void (this.#content = 'leftovers'));
    return this.#inTurn(async () => {
      await this.#keepChanges();
      if (this.#content !== 'nothing' || group !== this.#group) await this.#empty();
      this.#group = group;
      this.#content = 'leftovers';
    });
  }

  /** Ends the set-up before the first test is announced, so that whatever happens next belongs to that test. */
  expectTests(group: unknown): Promise<void> {
    return this.#quietly(async () => {
      await this.#keepChanges().catch(warn);
      await this.#empty();
      this.#group = group;
    });
  }

  forgetTest(test: object): void {
    this.#tests.delete(test);
  }

  /** If it fails, the next test tries again, and fails with the reason. */
  async emptyIfIdle(): Promise<void> {
    if (this.#isIdle) await this.#quietly(() => this.#removeLeftovers());
  }

  /** Emptying waits for the quiet period, which is wasted time if the cluster stops next. */
  postponeEmptying(): void {
    this.#isPostponed = this.#isIdle;
  }

  forgetEmptying(): void {
    this.#isPostponed = false;
  }

  /** Empties the cluster if that was postponed, and expects a set-up. Null: there is nothing to wait for. */
  catchUp(): Promise<void> | null {
    if (this.#isPostponed) {
      this.#isPostponed = false;
      this.#catchingUp = this.#quietly(async () => {
        await this.#removeLeftovers().catch(() => undefined);
        await this.#watchChanges('set-up');
      }).then(() => void (this.#catchingUp = null));
    }
    return this.#catchingUp;
  }

  beginHooks(token: object, hooks: Hooks): Promise<void> {
    void this.catchUp();
    const wasIdle = this.#isIdle;
    this.#hooks.add(token);
    return this.#quietly(async () => {
      // A set-up would fail to create something that is left over from an earlier test.
      if (wasIdle && hooks === 'set-up') await this.#removeLeftovers().catch(() => undefined);
      if (wasIdle || hooks === 'set-up') await this.#watchChanges(hooks);
      this.#content = hooks === 'teardown' || this.#content === 'leftovers' ? 'leftovers' : 'set-up';
    });
  }

  async endHooks(token: object): Promise<void> {
    // From now on, changes belong to the running tests, and do not join the baseline.
    if (this.#hooks.delete(token) && this.#hooks.size === 0 && this.#tests.size > 0)
      await this.#quietly(() => this.#keepChanges().catch(warn));
  }

  /** Call this when a set-up may follow without the runner announcing it. */
  async expectSetUp(): Promise<void> {
    if (this.#isIdle && !this.#isPostponed) await this.#quietly(() => this.#watchChanges('set-up'));
  }

  async #watchChanges(hooks: Hooks): Promise<void> {
    if (this.#watch?.hooks === hooks) return;
    await this.#keepChanges().catch(warn);
    this.#watch = { hooks, keep: await this.#steps.watchChanges(hooks) };
  }

  async #keepChanges(): Promise<void> {
    const watch = this.#watch;
    this.#watch = null;
    await watch?.keep();
  }

  async #removeLeftovers(): Promise<void> {
    if (this.#content !== 'leftovers') return;
    await this.#keepChanges().catch(warn);
    await this.#empty();
  }

  async #empty(): Promise<void> {
    await this.#steps.empty();
    this.#content = 'nothing';
  }

  #inTurn(step: () => Promise<void>): Promise<void> {
    const start = (): Promise<unknown> => this.#steps.start();
    this.#lastStep = this.#lastStep.then(start, start).then(step);
    return this.#lastStep;
  }

  /** For a step whose failure must not fail a test or a hook. */
  #quietly(step: () => Promise<void>): Promise<void> {
    this.#lastStep = this.#inTurn(step).catch(() => undefined);
    return this.#lastStep;
  }
}

function warn(error: unknown): void {
  process.stderr.write(`Conclave cannot keep what a set-up has prepared: ${messageOf(error)}\n`);
}
