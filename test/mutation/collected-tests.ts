/** uvu runs only whole suites. In the mutated copy, test files import this module instead, so a test can run alone. */
type Step = (context: object) => unknown;

export interface CollectedTest {
  readonly name: string;
  /** Runs the test between all hooks of its suite. */
  readonly run: () => Promise<void>;
}

export const collectedTests: CollectedTest[] = [];

export function suite(suiteName = '', context: object = {}): object {
  const hooks = { before: [] as Step[], beforeEach: [] as Step[], afterEach: [] as Step[], after: [] as Step[] };
  const run = async (body: Step): Promise<void> => {
    try {
      for (const step of [...hooks.before, ...hooks.beforeEach, body]) await step(context);
    } finally {
      for (const step of [...hooks.afterEach, ...hooks.after]) await step(context);
    }
  };
  const add = (name: string, body: Step): void => {
    collectedTests.push({ name: `${suiteName}: ${name}`, run: () => run(body) });
  };
  const addTo = (steps: Step[]) => (step: Step) => steps.push(step);
  return Object.assign(add, {
    before: Object.assign(addTo(hooks.before), { each: addTo(hooks.beforeEach) }),
    after: Object.assign(addTo(hooks.after), { each: addTo(hooks.afterEach) }),
    skip: () => undefined,
    run: () => undefined,
  });
}

export const test = suite();
