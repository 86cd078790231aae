/** Which folder may import which. Imports point one way, from the shells to the pure core. */

/** The small folders that every other one may import. */
const leaves = '^src/(errors|text|input|time|random|collections|versions|platform)/';

/**
 * The parts of `src`, from the bottom up. `may` lists what a part imports, and `types` what it takes only types from.
 * A part can name only those above it in this table, so there is no cycle.
 */
const parts = {
  runtime: {},
  'kafka/protocol': {},
  'kafka/client': { may: ['kafka/protocol'] },
  'kafka/migration': { may: ['kafka/protocol', 'kafka/client'] },
  registry: { may: ['kafka'] },
  'consensus/raft': {},
  'consensus/engine': { types: ['consensus/raft'] },
  'consensus/storage': { may: ['consensus/raft'] },
  'consensus/transport': { may: ['consensus/raft'] },
  'consensus/state-machine': { may: ['consensus/raft', 'consensus/engine'] },
  typed: {
    may: ['consensus/state-machine/state-machine', 'consensus/state-machine/result-hash'],
    types: ['consensus/state-machine/state-difference'],
  },
  metrics: { types: ['consensus/raft'] },
  metadata: { may: ['consensus/state-machine'], types: ['kafka/protocol'] },
  ports: { types: ['consensus', 'metadata', 'metrics'] },
  node: { may: ['consensus'], types: ['metadata', 'metrics', 'ports'] },
  store: {
    may: [
      'consensus/raft',
      'consensus/engine',
      'consensus/state-machine',
      'metadata',
      'ports',
      'metrics',
      'runtime',
      'typed',
    ],
  },
  broker: { may: ['kafka/protocol', 'metadata', 'consensus/storage'], types: ['store', 'metrics'] },
  offline: {
    may: ['consensus', 'metadata', 'runtime', 'node', 'typed'],
  },
  simulation: {
    may: ['consensus', 'node', 'metadata', 'kafka/protocol', 'broker', 'typed'],
    types: ['store', 'ports'],
  },
  cluster: {
    may: [
      'consensus',
      'metadata',
      'ports',
      'metrics',
      'runtime',
      'store',
      'broker',
      'kafka/client',
      'kafka/protocol/error-codes',
      'kafka/protocol/releases',
      'offline',
      'registry',
      'typed',
    ],
  },
  etcd: {
    may: [
      'consensus',
      'metadata',
      'runtime',
      'store',
      'cluster',
      'offline',
      'node/result-check',
      'typed/calls/methods',
    ],
    types: ['ports', 'metrics', 'typed/definition'],
  },
  drill: {
    may: ['cluster', 'store', 'kafka/protocol/member-apis', 'registry/faults', 'registry/codec'],
    types: ['broker', 'metadata'],
  },
  index: {
    may: ['cluster', 'drill', 'etcd', 'offline', 'store', 'metadata'],
    types: ['broker', 'consensus', 'ports', 'metrics', 'runtime', 'registry'],
  },
  service: {
    may: [
      'cluster/faults/faults-in-force',
      'cluster/broker-health',
      'cluster/faults/move-leader',
      'cluster/isolation/members',
      'cluster/isolation/baseline',
      'cluster/metrics/prometheus',
      'cluster/own-registry',
      'consensus/state-machine/request-id',
      'consensus/state-machine/result-difference',
      'metrics/histogram',
      'store/limits',
      'etcd/is-etcd',
      'typed/calls/arguments',
      'typed/calls/json-schemas',
      'typed/calls/methods',
      'typed/calls/results',
      'typed/values/json-value',
      'index',
      'registry/files',
      'registry/contexts',
    ],
    types: [
      'metadata',
      'typed/definition',
      'typed/format',
      'typed/state-pages',
      'registry/records',
      'registry/formats',
      'registry/host-messages',
    ],
  },
  page: {
    may: ['cluster/faults/link-fault-text'],
    types: ['cluster/faults/faults-in-force', 'index', 'service', 'drill/trace', 'typed/state-pages'],
  },
  cli: {
    may: [
      'cluster/faults/faults-in-force',
      'cluster/faults/link-fault-text',
      'cluster/options/regions',
      'cluster/backup-warning',
      'cluster/machine-name',
      'consensus/state-machine/state-difference',
      'offline/receive-snapshot',
      'cluster/stalled-machine',
      'cluster/start-cluster',
      'cluster/own-cluster-note',
      'cluster/isolation/baseline',
      'cluster/broker-health',
      'consensus/state-machine/result-difference',
      'offline/back-up',
      'offline/verify-folder',
      'etcd/connect-options',
      'etcd/etcd-host',
      'etcd/is-etcd',
      'etcd/log/kv',
      'etcd/log/layout',
      'etcd/migration/etcd-keys',
      'runtime/load-library',
      'store/waiting',
      'typed/calls/call-text',
      'typed/calls/methods',
      'index',
      'drill',
      'service',
      'kafka',
      'metadata',
      'registry/files',
    ],
  },
  'launchers/generator': { may: ['service/api'], types: ['cli/launch'] },
  'launchers/node': {
    may: [
      'cli',
      'index',
      'cluster/error-advice',
      'cluster/helpers',
      'cluster/replicas/machine-failures',
      'cluster/start-cluster',
      'service/isolation/set-up-faults',
      'store/method-forms',
      'typed/calls/methods',
    ],
    types: ['cluster/cluster', 'cluster/events', 'service'],
  },
  build: {},
};

/**
 * The folders of `src/broker`, from the bottom up. None imports a later one, and the files at its top import none of
 * the instruments. So no handler of a request knows what watches or disturbs it.
 */
const instruments = ['clients', 'faults', 'control'];
const brokerParts = ['log', 'replication', 'security', 'findings', 'shortcuts', 'apis', 'connection', ...instruments];

/** The folders of `src/drill`, in the same order. */
const drillParts = ['service', 'places', 'faults', 'plan', 'evidence', 'verdicts', 'output', 'trace', 'runs'];

/** The folders of `src/service`, in the same order. */
const serviceParts = ['requests', 'results', 'api', 'isolation', 'live', 'waiting', 'routes', 'http'];

const pathOf = (part) => `^src/${part}[/.]`;

function rulesOf([part, { may = [], types = [] }], place) {
  const later = Object.keys(parts).slice(place + 1);
  const cyclic = later.find((other) => [...may, ...types].some((name) => `${other}/`.startsWith(`${name}/`)));
  if (cyclic !== undefined) throw new Error(`${part} cannot import ${cyclic}, which comes later in the table`);
  const from = pathOf(part);
  const imports = only({ name: `imports-of-${part}`, from, may: [...may, ...types].map(pathOf) });
  const to = {
    path: types.map(pathOf),
    ...(may.length > 0 && { pathNot: may.map(pathOf) }),
    dependencyTypesNot: ['type-only'],
  };
  return types.length === 0 ? [imports] : [imports, { name: `types-of-${part}`, from: { path: from }, to }];
}

/** No folder in `parent` imports a later one of `names`. */
function inOrder(parent, names) {
  return names.slice(0, -1).map((name, place) => ({
    name: `imports-of-${parent}/${name}`,
    from: { path: pathOf(`${parent}/${name}`) },
    to: { path: names.slice(place + 1).map((later) => pathOf(`${parent}/${later}`)) },
  }));
}

/** The part of the command that works with a cluster, or with the files of one. */
const withCluster = [
  '^src/cli/up/(fill-cluster|print-cluster|start-and-serve|start-kafka|stay-up|up-check)\\.ts$',
  '^src/cli/up/(up|up-config|up-etcd|up-machine|start-nodes|machine-module|up-filling|up-input|detach|live-status|live-events|check|heartbeats|message-check)\\.ts$',
  '^src/cli/(up/provision|up/run-brokers|run/run|run/run-trace|run/drill|run/test-runner|run/known-failures|run/service-command|run/fresh-start|launch/cluster-pool|input/import-file)\\.ts$',
  '^src/cli/data/(export|import|location|kafka-source|migrate|migrate-to-kafka|offline|save-folder|verify-folder|upgrade)\\.ts$',
];

/** Forbids every import of a project file, from the files that match `from`, that `may` does not allow. */
function only({ name, from, may, comment }) {
  return {
    name,
    comment,
    from: { path: from },
    to: { path: '^(src|actors|test|bench)/', pathNot: [from, leaves, ...may] },
  };
}

/** Forbids an npm package, as a value or as a type, everywhere but in the files that match `in`. */
function packagesOnlyIn({ name, packages, in: place, comment }) {
  return { name, comment, from: { pathNot: place }, to: { path: `^node_modules/(${packages.join('|')})/` } };
}

const folders = [
  ...Object.entries(parts).flatMap(rulesOf),
  {
    name: 'every-part-is-in-the-table',
    from: { path: '^src/', pathNot: [leaves, ...Object.keys(parts).map(pathOf)] },
    to: {},
  },
  ...inOrder('broker', brokerParts),
  ...inOrder('drill', drillParts),
  ...inOrder('service', serviceParts),
  {
    name: 'broker-knows-no-instrument',
    from: { path: '^src/broker/([^/]+$|share/|settings/)' },
    to: { path: instruments.map((part) => pathOf(`broker/${part}`)) },
  },
  only({
    name: 'leaves-import-leaves',
    from: leaves,
    may: [],
    comment: 'Every folder would depend on what a leaf imports.',
  }),
  {
    name: 'only-a-node-runs-raft',
    comment: 'Others take the types of Raft and its entry format. A call of the core would make them a second shell.',
    from: { path: ['^src/(consensus/(?!raft)|store/|etcd/)', '^actors/(?!raft-node)'] },
    to: { path: '^src/consensus/raft/(?!entries|well-formed)', dependencyTypesNot: ['type-only'] },
  },
  {
    name: 'cluster-is-loaded-late',
    comment: 'A question to a running cluster needs none of its code: with it, the command would start thrice as slow.',
    from: { path: '^src/cli/', pathNot: withCluster },
    to: {
      path: ['^src/index\\.ts$', '^src/service/', ...withCluster],
      dependencyTypesNot: ['dynamic-import', 'type-only'],
    },
  },
  only({
    name: 'actors-are-shells',
    from: '^actors/',
    may: [
      'offline',
      'consensus',
      'metadata',
      'ports',
      'node',
      'runtime',
      'metrics',
      'etcd',
      'store',
      'broker',
      'kafka/protocol',
      'registry',
      'cluster/hosts/cluster-actors',
      'typed/node-id',
      'typed/nondeterminism',
    ].map(pathOf),
    comment: 'The rest lives in the host thread.',
  }),
  {
    name: 'actors-are-loaded-by-url',
    comment: 'An actor lives in a thread of its own; imported, its state would live in the wrong one.',
    from: {},
    to: { path: '^actors/', pathNot: '^actors/state-store\\.ts$' },
  },
  {
    name: 'product-knows-no-test',
    comment: 'Neither tests nor benchmarks are shipped.',
    from: { path: '^(src|actors)/' },
    to: { path: '^(test|bench)/' },
  },
  only({
    name: 'cluster-tests-use-the-public-api',
    from: '^test/(cluster/(?!parts/).*|(etcd|linearizability)/[^/]+)$',
    may: ['^src/index\\.ts$', '^test/support/', '^test/metadata/(groups/naive-groups|naive-model)\\.ts$'],
    comment: 'They are the proof that the public API is enough.',
  }),
];

const packages = [
  packagesOnlyIn({
    name: 'threads-only-in-runtime',
    packages: ['piscina', 'comlink', 'pino'],
    in: '^src/runtime/',
    comment: 'Their traps (parked threads, calls that never settle, a thread a logger) are dealt with in one place.',
  }),
  packagesOnlyIn({
    name: 'immer-only-in-state-machines',
    packages: ['immer'],
    in: '^(src/metadata|src/typed|src/simulation/workloads|test/typed)/',
    comment: 'Drafts must not leave the state machine: they cannot be posted, and have no rollback.',
  }),
  packagesOnlyIn({
    name: 'terminal-only-in-cli',
    packages: ['commander', 'picocolors'],
    in: '^(src/cli|test|bench)/',
    comment: 'Who embeds a cluster loads no command line.',
  }),
  packagesOnlyIn({
    name: 'http-only-in-service',
    packages: ['hono', '@hono/node-server'],
    in: '^(src|test)/service/',
    comment: 'Who embeds a cluster loads no HTTP.',
  }),
  packagesOnlyIn({
    name: 'etcd-client-only-in-bench',
    packages: ['etcd3'],
    in: '^bench/',
    comment: 'The engine speaks with etcd itself; the library is what others measure etcd with.',
  }),
  packagesOnlyIn({
    name: 'page-packages-only-in-page',
    packages: ['preact', 'vite', 'diff'],
    in: '^src/(page|build)/',
    comment: 'They are built into the page; nobody installs them.',
  }),
  packagesOnlyIn({
    name: 'yaml-only-where-it-is-loaded-late',
    packages: ['yaml'],
    in: '^src/metadata/formats/parse-kafka-topics\\.ts$|^test/',
    comment: 'The parser takes as long to load as a quarter of the start of a cluster.',
  }),
  packagesOnlyIn({
    name: 'jose-only-for-signed-tokens',
    packages: ['jose'],
    in: '^src/broker/security/(signed-token|signing-keys)\\.ts$|^test/',
    comment: 'A broker without keys for tokens does not load it.',
  }),
  packagesOnlyIn({
    name: 'schema-libraries-only-in-formats',
    packages: ['protobufjs', '@cfworker/json-schema'],
    in: '^src/registry/formats/|^test/',
    comment: 'A cluster without a registry loads none of them.',
  }),
  {
    name: 'registry-is-loaded-late',
    comment: 'A static import would load the libraries of its formats with the public API.',
    from: { path: '^src/', pathNot: '^src/(registry/|cluster/helpers/schema-messages\\.ts$)' },
    to: {
      path: '^src/(registry/(?!files/|contexts|faults)|cluster/helpers/schema-messages\\.ts$)',
      dependencyTypesNot: ['dynamic-import', 'type-only'],
    },
  },
  {
    name: 'snapshots-are-compared-late',
    comment: 'A static import would load the serializer of definitions with the public API.',
    from: { path: '^src/', pathNot: '^src/offline/verify-folder\\.ts$' },
    to: { path: '^src/offline/compare-snapshots\\.ts$', dependencyTypesNot: ['dynamic-import', 'type-only'] },
  },
  {
    name: 'yaml-is-loaded-late',
    comment: 'A static import would load the parser with the public API.',
    from: { path: '^src/' },
    to: { path: '^src/metadata/formats/parse-kafka-topics\\.ts$', dependencyTypesNot: ['dynamic-import', 'type-only'] },
  },
  {
    name: 'no-development-package-in-product',
    comment:
      'A user installs without them. The types of Node are needed by the compiler only, and Vitest by its users. json-schema-faker is bundled.',
    from: { path: '^(src|actors)/', pathNot: '^src/(page/|build/|launchers/node/vitest[.-])' },
    to: {
      dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      pathNot: '^node_modules/(@types/node|json-schema-faker)/',
    },
  },
  {
    name: 'only-the-simulation-command-does-io',
    comment:
      'Pure folders import no built-in of Node but the digest, types and type checks; the linter forbids their globals.',
    from: {
      path: '^src/(consensus/(raft|transport|state-machine)|node|metadata|simulation|etcd/log)/',
      pathNot: '^src/(simulation/(command/|workloads/user-)|consensus/state-machine/(digest|result-hash)\\.ts$)',
    },
    to: { dependencyTypes: ['core'], dependencyTypesNot: ['type-only'], pathNot: '^util/types$' },
  },
];

const shape = [
  {
    name: 'no-cycle',
    comment: 'Two files that need each other are one concept in two places.',
    from: {},
    to: { circular: true },
  },
  {
    name: 'no-orphan',
    comment: 'Code that nothing reaches is dead; entry points are reached by URL, by name or by a tool.',
    from: {
      orphan: true,
      pathNot:
        '^(actors|test|bench)/|^src/(index|cli/main|runtime/without-break|build/(run|verify)|simulation/command/(main|worker)|page/vite\\.config)\\.ts$|\\.d\\.ts$',
    },
    to: {},
  },
  {
    name: 'no-unresolved',
    comment:
      "An import that leads nowhere fails at run time. The package's own name leads to what is yet to be built; " +
      'one client runs in a folder of its own, with what it needs.',
    from: {},
    to: {
      couldNotResolve: true,
      pathNot: '^(conclave|conclave/(testing|state-machine|bench|vitest|jest|node-test|uvu)|@platformatic/kafka)$',
    },
  },
];

module.exports = {
  forbidden: [...folders, ...packages, ...shape].map((rule) => ({ severity: 'error', ...rule })),
  options: {
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    doNotFollow: { path: ['node_modules'] },
    exclude: { path: ['^dist/', '^test/recipes/nestjs/'] },
    moduleSystems: ['es6'],
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'default', 'node'] },
  },
};
