/** What a test must see of its cluster in each scenario, whichever runner runs it. The README explains the format. */
export type Runner = 'vitest' | 'jest' | 'node-test' | 'uvu' | 'pytest' | 'junit' | 'go';

export interface Scenario {
  readonly story: string;
  /** By step: `TOPICS | MESSAGES`, or `ALIVE`. */
  readonly sees: Readonly<Record<string, string>>;
  /** The runners that have no such thing. */
  readonly absent?: readonly Runner[];
  /** The runners whose launcher refuses it, each with a part of the message. */
  readonly refused?: Readonly<Partial<Record<Runner, string>>>;
}

/** The cluster responds, whatever it holds. */
export const ALIVE = 'anything';
const EMPTY = '|';
const PREPARED = 'prepared |';
const OWN = 'own | own';
const OUTSIDE_NODE = ['pytest', 'junit', 'go'] as const;

export const TABLE: Readonly<Record<string, Scenario>> = {
  'set-up': {
    story: 'A set-up leaves "prepared". Two tests look, and leave "left". The teardown looks.',
    sees: { first: PREPARED, next: PREPARED, teardown: ALIVE },
  },
  'hooks-of-each-test': {
    story: 'A hook leaves "own" before each of two tests. Another looks after each, and leaves "late".',
    sees: { first: OWN, next: OWN, after: OWN },
  },
  'hooks-declared-first': {
    story: 'All four hooks are declared before the cluster. The set-up leaves "prepared", and the next hook "own".',
    sees: { first: 'own prepared | own', next: 'own prepared | own', after: 'own prepared | own', teardown: ALIVE },
  },
  'automatic-fixture': {
    story:
      'A fixture that no test asks for leaves "own" for each of two tests. At its end it looks, and leaves "late".',
    sees: { first: OWN, next: OWN, after: OWN },
    absent: ['uvu', 'jest', 'node-test', 'go'],
  },
  'hooks-outside': {
    story: 'A group has its own cluster. The group around it leaves "own" before each test, and looks after each.',
    sees: { first: OWN, next: OWN, after: OWN },
    absent: ['uvu', ...OUTSIDE_NODE],
  },
  'fixture-of-file': {
    story: 'A fixture of the whole file, which the first test needs, leaves "prepared". The second test looks.',
    sees: { next: PREPARED },
    absent: ['uvu', 'jest', 'node-test', ...OUTSIDE_NODE],
  },
  'clean-up-of-test': {
    story: 'A test leaves "own", and a clean-up that it or its hook has registered looks, and leaves "late".',
    sees: { 'clean-up': OWN, next: EMPTY },
    absent: ['uvu', 'jest'],
  },
  'clean-up-of-set-up': {
    story: 'The outermost set-up returns or registers a clean-up, which looks.',
    sees: { 'clean-up': ALIVE },
    absent: ['uvu', 'jest', 'node-test'],
  },
  'last-hook': {
    story: 'The outermost teardown looks.',
    sees: { teardown: ALIVE },
  },
  'set-up-throws': {
    story: 'A set-up sends a message and throws. The next group looks.',
    sees: { next: EMPTY },
  },
  'hook-before-throws': {
    story: 'A hook leaves "left" before a test, and throws. Two tests of the next group look.',
    sees: { next: EMPTY, later: EMPTY },
  },
  'hook-after-throws': {
    story: 'A test leaves "left", and the hook after it throws. Two tests of the next group look.',
    sees: { next: EMPTY, later: EMPTY },
  },
  'teardown-leaves': {
    story: 'A teardown leaves "late", and throws. The set-up of the next group leaves "prepared", and its test looks.',
    sees: { next: PREPARED },
    absent: ['uvu'],
  },
  'teardown-undoes': {
    story: 'A set-up leaves "prepared", and its teardown deletes that topic. The next group looks.',
    sees: { first: PREPARED, next: EMPTY },
  },
  skip: {
    story: 'A test leaves "left", and skips itself. The next looks, and does the same. The next group looks.',
    sees: { next: EMPTY, later: EMPTY },
    absent: ['uvu', 'jest'],
  },
  retry: {
    story: 'A test looks, leaves "left" and fails. It runs again, and looks.',
    sees: { first: EMPTY, again: EMPTY },
    absent: ['uvu', 'node-test', 'go'],
  },
  timeout: {
    story: 'A test leaves "left", and runs out of time. The next test looks.',
    sees: { next: EMPTY },
    absent: ['uvu', 'go'],
  },
  'nested-groups': {
    story: 'A set-up leaves "outer", and a test "left". The set-up of a group inside leaves "inner". Its tests look.',
    sees: { first: 'inner outer |', next: 'inner outer |' },
    absent: ['uvu'],
  },
  subtests: {
    story: 'A test leaves "own". Its subtest looks, then the test itself, and then the next test.',
    sees: { inside: OWN, around: OWN, next: EMPTY },
    absent: ['uvu', 'vitest', 'jest'],
  },
  concurrent: {
    story: 'Between ordinary tests, two run at once. Both leave "own", and one looks after the other has ended.',
    sees: { slower: 'own | own own', next: EMPTY },
    absent: ['uvu', 'pytest'],
  },
  'concurrent-groups': {
    story: 'Two groups run at once. A set-up leaves "prepared" before the other group ends. Its second test looks.',
    sees: { next: PREPARED },
    absent: ['uvu', 'jest', ...OUTSIDE_NODE],
  },
  'same-name': {
    story: 'Two adjacent groups have one name. The set-up of the second leaves "prepared", and its two tests look.',
    sees: { first: PREPARED, next: PREPARED },
    absent: OUTSIDE_NODE,
  },
  'awaited-tests': {
    story:
      'The file awaits a test that leaves "left". Then it declares a set-up that leaves "prepared", and two tests.',
    sees: { first: PREPARED, next: PREPARED },
    absent: ['uvu', 'vitest', 'jest', ...OUTSIDE_NODE],
  },
  'work-between-tests': {
    story: 'The file awaits its last test, and then other work. After that it uses the cluster.',
    sees: {},
    absent: ['uvu', 'vitest', 'jest', ...OUTSIDE_NODE],
    refused: { 'node-test': 'await other work in a hook, not between tests' },
  },
  'leftover-in-use': {
    story:
      'A client writes the topic "left" in a test, and stays connected during the next set-up, which leaves "prepared". ' +
      'A test of that group disconnects it, and the next one looks.',
    sees: { next: PREPARED },
  },
  'leftover-of-group': {
    story: 'A client writes the topic "left" in a test, and the teardown disconnects it. The next group looks.',
    sees: { next: EMPTY },
  },
};
