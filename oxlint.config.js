/**
 * The lint rules: typescript-eslint's strictest set, limits on size, and what the pure folders may not touch.
 * Import rules between folders are in `.dependency-cruiser.cjs`; formatting is left to oxfmt.
 */
import { defineConfig } from 'oxlint';

const errors = (names) => Object.fromEntries(names.match(/\S+/g).map((name) => [`typescript/${name}`, 'error']));

/** With those that have options below, these two lists are the set `strictTypeChecked` of typescript-eslint. */
const syntaxRules = errors(`
  no-duplicate-enum-values no-dynamic-delete no-empty-object-type no-explicit-any no-extra-non-null-assertion
  no-extraneous-class no-misused-new no-namespace no-non-null-asserted-nullish-coalescing
  no-non-null-asserted-optional-chain no-non-null-assertion no-require-imports no-this-alias
  no-unnecessary-type-constraint no-unsafe-declaration-merging no-unsafe-function-type no-wrapper-object-types
  prefer-as-const prefer-literal-enum-member prefer-namespace-keyword triple-slash-reference unified-signatures
`);
const typeRules = errors(`
  await-thenable no-array-delete no-base-to-string no-deprecated no-duplicate-type-constituents no-floating-promises
  no-for-in-array no-generated-empty-object-type no-implied-eval no-meaningless-void-operator no-misused-promises
  no-misused-spread no-mixed-enums no-redundant-type-constituents no-unnecessary-boolean-literal-compare
  no-unnecessary-template-expression no-unnecessary-type-arguments no-unnecessary-type-assertion
  no-unnecessary-type-conversion no-unnecessary-type-parameters no-unsafe-argument no-unsafe-assignment no-unsafe-call
  no-unsafe-class-instance-assignment no-unsafe-enum-comparison no-unsafe-member-access no-unsafe-return
  no-unsafe-unary-minus no-useless-default-assignment only-throw-error prefer-promise-reject-errors
  prefer-reduce-type-parameter prefer-return-this-type related-getter-setter-pairs require-await unbound-method
  use-unknown-in-catch-callback-variable
`);

const pureFolders = [
  'consensus/{raft,transport,state-machine,node}',
  'metadata',
  'simulation',
  'etcd/log',
  'kafka/{protocol,broker}',
];

const impureGlobals = {
  Date: 'Time comes in with the input or the operation.',
  performance: 'Time comes in with the input.',
  process: 'A pure folder knows no process.',
  crypto: 'Identities and randomness come in from outside.',
  setTimeout: 'Timers are names that the shell arms.',
  setInterval: 'Timers are names that the shell arms.',
  setImmediate: 'One turn runs to its end.',
  queueMicrotask: 'One turn runs to its end.',
  fetch: 'A pure folder does no I/O.',
  console: 'A pure folder does no I/O.',
};
const restrictedGlobals = Object.entries(impureGlobals).map(([name, message]) => ({ name, message }));
const bufferGlobal = {
  name: 'Buffer',
  message: 'Bytes are Uint8Array; only codecs use Buffer.',
};
const realTimers = [
  'Date',
  'performance',
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
  'clearImmediate',
  'queueMicrotask',
];
const TAKE_REAL_TIME = 'A test may have put a fake in its place: take that of src/base/time/real-time.ts.';
/** `node:util/types` and the synchronous functions of `node:zlib` only compute: they neither read nor write. */
const nodeBuiltins = {
  group: ['node:*', 'node:*/**', '!node:zlib', '!node:util/types'],
  message: 'A pure folder imports no Node built-in.',
};
const realTime = { regex: '/real-time\\.js$', message: 'Time comes in with the input.' };

/** The formatter cannot break these up, so they would fill lines that nobody can read. A swap is no declaration. */
const compressingIdioms = [
  { selector: 'ObjectExpression > SpreadElement > ObjectExpression', message: 'Write its fields themselves.' },
  { selector: 'JSXSpreadAttribute > ObjectExpression', message: 'Write its attributes themselves.' },
  { selector: 'ArrayExpression > SpreadElement > ArrayExpression', message: 'Write its elements themselves.' },
  {
    selector: 'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))',
    message: 'Declare each by itself.',
  },
];

const isCallOf = (method, path) => `[${path}.callee.property.name="${method}"]`;
const setsVariable = (path) => `${isCallOf('set', path)}[${path}.arguments.1.type=/Identifier|Assignment/]`;
const VALUE = 'declarations.0.init';
const USE_GET_OR_INSERT = 'Use getOrInsert() or getOrInsertComputed().';

/** Node 26 has a built-in for each of these. */
const handWrittenIdioms = [
  {
    selector: `[${VALUE}.operator="??"]${isCallOf('get', `${VALUE}.left`)}[${VALUE}.right.type!="AwaitExpression"] + ExpressionStatement${setsVariable('expression')}`,
    message: USE_GET_OR_INSERT,
  },
  {
    selector: `[kind="let"]${isCallOf('get', VALUE)} + IfStatement[test.operator="==="]:matches(${setsVariable('consequent.expression')}, [consequent.body.length=2]${setsVariable('consequent.body.1.expression')})`,
    message: USE_GET_OR_INSERT,
  },
  {
    selector:
      'VariableDeclarator > NewExpression[callee.name="Promise"] > ArrowFunctionExpression > AssignmentExpression[left.type="Identifier"][right.type="Identifier"]',
    message: 'Use Promise.withResolvers().',
  },
];
const avoidedIdioms = [...compressingIdioms, ...handWrittenIdioms];

export default defineConfig({
  // The recipe for NestJS is a project of its own, whose packages are not installed here.
  ignorePatterns: ['dist/', 'test/recipes/nestjs/'],
  plugins: ['typescript'],
  // Only `no-restricted-syntax` is not built in.
  jsPlugins: [{ name: 'eslint-js', specifier: 'oxlint-plugin-eslint' }],
  categories: { correctness: 'error' },
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  rules: {
    ...syntaxRules,
    'typescript/ban-ts-comment': ['error', { minimumDescriptionLength: 10 }],
    'no-array-constructor': 'error',
    'no-unused-expressions': 'error',
    'no-useless-constructor': 'error',
    'no-var': 'error',
    'prefer-rest-params': 'error',
    'prefer-spread': 'error',
    'max-lines-per-function': ['error', { max: 70 }],
    'max-params': ['error', { max: 4 }],
    // A switch over a union counts as one: flat dispatch is the shape of every role and shell.
    complexity: ['error', { max: 12, variant: 'modified' }],
    'eslint-js/no-restricted-syntax': ['error', ...avoidedIdioms],
    // The formatter wraps only code, and a message must stay whole so that a search finds it.
    'eslint-js/max-len': [
      'error',
      { code: 120, ignoreStrings: true, ignoreTemplateLiterals: true, ignoreRegExpLiterals: true },
    ],
    eqeqeq: 'error',
    'no-self-compare': 'error',
    'no-console': 'error',
    // Terminal output is parsed and tested with its escape codes.
    'no-control-regex': 'off',
    'no-warning-comments': ['error', { terms: ['todo', 'fixme', 'xxx', 'hack'], location: 'anywhere' }],
    'prefer-const': 'error',
    'typescript/consistent-type-imports': 'error',
    // A leading underscore says: named for the reader, or left out of the rest.
    'no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
  },
  overrides: [
    // Plain JavaScript is outside the TypeScript project, and has no types.
    {
      files: ['**/*.{js,mjs,cjs}'],
      rules: {
        ...Object.fromEntries(Object.keys(typeRules).map((name) => [name, 'off'])),
        'typescript/require-array-sort-compare': 'off',
        'typescript/restrict-template-expressions': 'off',
        // Vitest's fixtures demand a pattern as their first parameter.
        'no-empty-pattern': ['error', { allowObjectPatternsAsParameters: true }],
      },
    },
    {
      files: ['**/*.{ts,tsx}'],
      rules: {
        ...typeRules,
        'typescript/restrict-plus-operands': [
          'error',
          {
            allowAny: false,
            allowBoolean: false,
            allowNullish: false,
            allowNumberAndString: false,
            allowRegExp: false,
          },
        ],
        'typescript/return-await': ['error', 'error-handling-correctness-only'],
        'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
        // A number prints the same everywhere.
        'typescript/restrict-template-expressions': ['error', { allowNumber: true }],
        // `() => call()` without braces hides nothing where the result is void anyway.
        'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
        'typescript/no-unnecessary-condition': ['error', { allowConstantLoopConditions: 'only-allowed-literals' }],
      },
    },
    {
      files: ['src/**/*.{ts,tsx}', 'bench/**/*.ts'],
      excludeFiles: [
        'src/index.ts',
        'src/cluster/kafka-types.ts',
        'src/definitions/state-machine.ts',
        'src/kafka/broker/apis/list.ts',
        'src/runtime/thread.ts',
        'src/console/vite.config.ts',
        'bench/index.ts',
        'bench/load/{no-op,jobs,leaders}-machine.ts',
        'src/launchers/node/{jest,node-test,public-types,uvu,vitest}.ts',
      ],
      rules: {
        'eslint-js/no-restricted-syntax': [
          'error',
          ...avoidedIdioms,
          {
            selector: 'ExportDefaultDeclaration',
            message: 'Only actors and user state machines have a default export.',
          },
          {
            selector: 'ExportAllDeclaration, ExportNamedDeclaration[source]',
            message: 'Only an entry point passes exports on.',
          },
        ],
      },
    },
    // A rest parameter for surplus arguments would show in the types. Each form of a call has its own signature.
    {
      files: ['src/launchers/node/client/{api,test-cluster,topic}.ts'],
      rules: { 'prefer-rest-params': 'off', 'typescript/unified-signatures': 'off' },
    },
    // They run in the process of whoever embeds a cluster. The command and its HTTP service have their own.
    {
      files: [
        'src/{consensus/client,definitions/client,metadata/store,cluster,remote,runtime}/**/*.ts',
        'src/etcd/*.ts',
      ],
      rules: {
        'no-restricted-globals': ['error', ...realTimers.map((name) => ({ name, message: TAKE_REAL_TIME }))],
        'no-restricted-properties': ['error', { object: 'process', property: 'nextTick', message: TAKE_REAL_TIME }],
        'no-restricted-imports': [
          'error',
          {
            paths: ['node:timers', 'node:timers/promises', 'node:perf_hooks'].map((name) => ({
              name,
              message: TAKE_REAL_TIME,
            })),
          },
        ],
      },
    },
    {
      files: pureFolders.map((folder) => `src/${folder}/**/*.ts`),
      excludeFiles: ['src/simulation/command/*.ts', 'src/metadata/store/**/*.ts'],
      rules: {
        'no-restricted-globals': ['error', ...restrictedGlobals, bufferGlobal],
        'no-restricted-properties': [
          'error',
          { object: 'Math', property: 'random', message: 'Take a Random of src/base/random/random.ts.' },
        ],
        'no-restricted-imports': ['error', { patterns: [nodeBuiltins, realTime] }],
      },
    },
    // Codecs use Buffer, digests and logins node:crypto, comparisons node:util: all depend on their input alone.
    {
      files: [
        'src/{consensus/state-machine,etcd/log,kafka/protocol,kafka/broker}/**/*.ts',
        'src/metadata/{groups/bytes-as-text,topic-id}.ts',
        'src/consensus/node/node-store.ts',
      ],
      rules: { 'no-restricted-globals': ['error', ...restrictedGlobals] },
    },
    {
      files: [
        'src/consensus/state-machine/digest.ts',
        'src/kafka/broker/control/host-messages.ts',
        'src/kafka/broker/security/msk-login.ts',
        'src/kafka/protocol/scram-proof.ts',
        'src/simulation/workloads/user-{calls,definition,options,queries,stable-queries}.ts',
      ],
      rules: { 'no-restricted-imports': 'off' },
    },
    {
      files: ['test/**/*.ts', 'bench/**/*.{ts,mjs}', 'src/cli/**/*.ts', 'src/simulation/command/*.ts'],
      rules: { 'no-console': 'off' }, // they talk to a terminal
    },
    {
      files: ['test/**/*.ts'],
      rules: {
        // A suite is one long list of short tests.
        'max-lines-per-function': 'off',
        // uvu types a handler as `() => void | Promise<void>`, and awaits it.
        'typescript/no-misused-promises': ['error', { checksVoidReturn: { arguments: false } }],
        'typescript/require-await': 'off',
        // Tests sort to compare, for which any fixed order does.
        'typescript/require-array-sort-compare': 'off',
        'no-restricted-globals': [
          'error',
          { name: 'setTimeout', message: 'Wait for a condition: eventually() of test/support/deadline.ts.' },
          { name: 'setInterval', message: 'Wait for a condition: eventually() of test/support/deadline.ts.' },
        ],
        'no-restricted-imports': [
          'error',
          {
            paths: ['node:timers', 'node:timers/promises'].map((name) => ({ name, message: 'Wait for a condition.' })),
          },
        ],
        'eslint-js/no-restricted-syntax': [
          'error',
          ...avoidedIdioms,
          { selector: 'CallExpression[callee.property.name="only"]', message: 'It switches off all other tests.' },
          {
            selector:
              'CallExpression[callee.property.name="throws"] > :matches(Literal[value=type(string)], TemplateLiteral):nth-child(2)',
            message: 'uvu takes a text as a label, and accepts any error: give a regular expression.',
          },
        ],
      },
    },
    {
      files: ['test/support/**/*.ts', 'test/watch.ts'],
      rules: { 'no-restricted-globals': 'off', 'no-restricted-imports': 'off' },
    },
  ],
});
