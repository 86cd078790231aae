/** Which folder may import which. Imports point one way, from the shells to the pure core. */

/** The small folders that every other one may import. */
const leaves = '^src/base/';

/** What a node is made of. */
const core = ['raft', 'engine', 'storage', 'transport', 'state-machine'].map((part) => `consensus/${part}`);
/** The kernel's client, and those of the two state machines. */
const clients = ['consensus/client', 'definitions/client', 'metadata/store'];
const belowClients = [
  ...['raft', 'engine', 'state-machine', 'ports', 'metrics'].map((part) => `consensus/${part}`),
  'runtime',
];

/**
 * The parts of `src`, from the bottom up. `may` lists what a part imports, and `types` what it takes only types from.
 * A part can name only those above it in this table, so there is no cycle.
 */
const parts = {
  runtime: {},
  'consensus/raft': {},
  'consensus/engine': { types: ['consensus/raft'] },
  'consensus/storage': { may: ['consensus/raft'] },
  'consensus/transport': { may: ['consensus/raft'] },
  'consensus/state-machine': { may: ['consensus/raft', 'consensus/engine'] },
  'consensus/metrics': { types: ['consensus/raft'] },
  'consensus/ports': { types: [...core, 'consensus/metrics'] },
  'consensus/node': { may: core, types: ['consensus/metrics', 'consensus/ports'] },
  'consensus/client': { may: belowClients },
  definitions: {
    may: ['consensus/state-machine/state-machine', 'consensus/state-machine/result-hash'],
    types: ['consensus/state-machine/state-difference'],
  },
  'definitions/client': { may: [...belowClients, 'consensus/client', 'definitions'] },
  // It imports nothing, and stands here for the one exception to the layers: `metadata-knows-no-protocol`.
  'kafka/protocol': {},
  metadata: { may: ['consensus/state-machine'], types: ['kafka/protocol'] },
  'metadata/store': { may: [...belowClients, 'consensus/client', 'metadata'] },
  'kafka/client': { may: ['kafka/protocol'] },
  'kafka/migration': { may: ['kafka/protocol', 'kafka/client'] },
  'kafka/registry': { may: ['kafka/protocol', 'kafka/client', 'kafka/migration'] },
  'kafka/broker': {
    may: ['kafka/protocol', 'metadata', 'consensus/storage'],
    types: ['consensus/client', 'metadata/store', 'consensus/metrics'],
  },
  offline: {
    may: [...core, 'metadata', 'runtime', 'consensus/node', 'definitions'],
  },
  simulation: {
    may: [...core, 'consensus/node', 'metadata', 'kafka/protocol', 'kafka/broker', 'definitions'],
    types: [...clients, 'consensus/ports'],
  },
  cluster: {
    may: [
      ...core,
      'metadata',
      'consensus/ports',
      'consensus/metrics',
      'runtime',
      ...clients,
      'kafka/broker',
      'kafka/client',
      'kafka/protocol/error-codes',
      'kafka/protocol/releases',
      'consensus/node/shared-hashes',
      'offline',
      'kafka/registry',
      'definitions',
    ],
  },
  etcd: {
    may: [
      ...core,
      'metadata',
      'runtime',
      ...clients,
      'cluster',
      'offline',
      'consensus/node/hashed-entries',
      'consensus/node/published-hashes',
      'consensus/node/result-check',
      'consensus/node/shared-hashes',
      'definitions/calls/methods',
    ],
    types: ['consensus/ports', 'consensus/metrics', 'definitions/definition'],
  },
  drill: {
    may: [
      'cluster',
      ...clients,
      'kafka/protocol/member-apis',
      'kafka/registry/faults',
      'kafka/registry/codec',
      'cli/output/progress',
      'cli/output/screen',
    ],
    types: ['kafka/broker', 'metadata'],
  },
  remote: {
    may: [
      'consensus/client',
      'consensus/state-machine/request-id',
      'definitions/calls/methods',
      'definitions/format',
      'metadata/controller-requests',
    ],
    types: ['definitions/definition', 'metadata/store', 'metadata/watching'],
  },
  index: {
    may: ['cluster', 'drill', 'remote', 'etcd', 'offline', ...clients, 'metadata'],
    types: ['kafka/broker', ...core, 'consensus/ports', 'consensus/metrics', 'runtime', 'kafka/registry'],
  },
  service: {
    may: [
      'cluster/kafka/faults/faults-in-force',
      'cluster/kafka/broker-health',
      'cluster/kafka/faults/move-leader',
      'etcd/replica-internals',
      'cluster/kafka/isolation/baseline',
      'cluster/faults/chaos-plan',
      'cluster/faults/restore-faults',
      'cluster/metrics/prometheus',
      'cluster/internals',
      'cluster/kafka/internals',
      'cluster/status',
      'consensus/state-machine/remote-session-id',
      'consensus/state-machine/request-id',
      'consensus/state-machine/session-table',
      'consensus/metrics/histogram',
      'consensus/client/limits',
      'consensus/client/options',
      'consensus/client/uncounted',
      'consensus/transport/link-item-numbers',
      'consensus/transport/link-reader',
      'etcd/is-etcd',
      'definitions/calls/arguments',
      'definitions/calls/json-schemas',
      'definitions/client/early-description',
      'definitions/calls/methods',
      'definitions/calls/results',
      'definitions/format',
      'definitions/values/examples',
      'definitions/values/json-value',
      'definitions/values/leaves',
      'index',
      'kafka/registry/files',
      'kafka/registry/contexts',
      'remote/store-methods',
      'remote/wire',
    ],
    types: [
      'cluster/kafka/isolation/isolation-state',
      'metadata',
      'definitions/definition',
      'definitions/state-pages',
      'kafka/registry/records',
      'kafka/registry/formats',
      'kafka/registry/host-messages',
    ],
  },
  console: {
    may: ['cluster/faults/link-fault-text', 'cluster/leadership/transfer-reason', 'consensus/transport/link-item-text'],
    types: [
      'consensus/transport/link-items',
      'cluster/kafka/faults/faults-in-force',
      'index',
      'service',
      'drill/trace',
      'definitions/state-pages',
    ],
  },
  cli: {
    may: [
      'cluster/kafka/faults/faults-in-force',
      'cluster/faults/call-fault-text',
      'cluster/faults/link-fault-text',
      'cluster/leadership/transfer-reason',
      'cluster/options/regions',
      'consensus/transport/link-item-text',
      'cluster/backup-warning',
      'offline/dump-log',
      'cluster/machine-name',
      'consensus/state-machine/state-difference',
      'offline/receive-snapshot',
      'cluster/stalled-machine',
      'cluster/start-cluster',
      'cluster/own-cluster-note',
      'cluster/kafka/isolation/baseline',
      'cluster/kafka/broker-health',
      'offline/back-up',
      'offline/verify-folder',
      'etcd/connect-options',
      'etcd/etcd-host',
      'etcd/is-etcd',
      'etcd/log/kv',
      'etcd/log/layout',
      'etcd/migration/etcd-keys',
      'runtime/load-library',
      'consensus/client/limits',
      'consensus/client/waiting',
      'consensus/raft/limits',
      'kafka/broker/settings/catalog',
      'definitions/calls/call-text',
      'definitions/calls/methods',
      'index',
      'drill',
      'service',
      'kafka/protocol',
      'kafka/client',
      'kafka/migration',
      'metadata',
      'kafka/registry/files',
    ],
  },
  'launchers/generator': { may: ['service/api', 'cli/version', 'cli/same-major'], types: ['cli/launch'] },
  'launchers/node': {
    may: [
      'cli',
      'index',
      'cluster/internals',
      'cluster/kafka/helpers',
      'cluster/replicas/machine-failures',
      'cluster/start-cluster',
      'service/isolation/set-up-faults',
      'metadata/store/method-forms',
      'definitions/calls/methods',
    ],
    types: ['cluster/cluster', 'cluster/kafka/cluster', 'cluster/events', 'service'],
  },
  build: {},
};

/**
 * The folders of `src/kafka/broker`, from the bottom up. None imports a later one, and the files at its top import
 * none of the instruments. So no handler of a request knows what watches or disturbs it.
 */
const instruments = ['clients', 'faults', 'control'];
const brokerParts = ['log', 'replication', 'security', 'findings', 'shortcuts', 'apis', 'connection', ...instruments];

/** The folders of `src/drill`, in the same order. */
const drillParts = ['service', 'places', 'faults', 'plan', 'evidence', 'verdicts', 'output', 'trace', 'runs'];

/** The folders of `src/service`, in the same order. */
const serviceParts = ['requests', 'results', 'api', 'isolation', 'live', 'waiting', 'routes', 'batches', 'http'];

/** A part does not include the parts within its folder. So a grant of a state machine is none of its client. */
function pathOf(part) {
  const inner = Object.keys(parts).filter((other) => other.startsWith(`${part}/`));
  return `^src/${inner.map((other) => `(?!${other}/)`).join('')}${part}[/.]`;
}

function rulesOf([part, { may = [], types = [] }], place) {
  const later = Object.keys(parts).slice(place + 1);
  const cyclic = later.find((other) =>
    [...may, ...types].some((name) => new RegExp(pathOf(name)).test(`src/${other}/`)),
  );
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
  '^src/cli/data/(export|import|location|kafka-source|migrate|migrate-to-kafka|offline|save-folder|topic-batches|verify-folder|upgrade)\\.ts$',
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
  ...inOrder('kafka/broker', brokerParts),
  ...inOrder('drill', drillParts),
  ...inOrder('service', serviceParts),
  {
    name: 'broker-knows-no-instrument',
    from: { path: '^src/kafka/broker/([^/]+$|share/|settings/)' },
    to: { path: instruments.map((part) => pathOf(`kafka/broker/${part}`)) },
  },
  {
    name: 'metadata-knows-no-protocol',
    comment: 'Only the records of the offsets topic take its types, since a copy of them would be a twin.',
    from: { path: '^src/metadata/', pathNot: '^src/metadata/offsets-topic/' },
    to: { path: '^src/kafka/' },
  },
  only({
    name: 'leaves-import-leaves',
    from: leaves,
    may: [],
    comment: 'Every folder would depend on what a leaf imports.',
  }),
  {
    name: 'raft-cluster-knows-no-broker',
    comment: 'Kafka plugs in as an Application. Only the start, and one file of public types, name both halves.',
    from: { path: '^src/cluster/', pathNot: '^src/cluster/(kafka/|(start-cluster|kafka-types)\\.ts$)' },
    to: { path: '^src/(cluster/)?kafka/' },
  },
  {
    name: 'only-a-node-runs-raft',
    comment: 'Others take the types of Raft and its entry format. A call of the core would make them a second shell.',
    from: { path: ['^src/(consensus/(?!raft/|node/)|etcd/)', ...clients.map(pathOf), '^actors/(?!raft-node)'] },
    to: { path: '^src/consensus/raft/(?!entries|limits|well-formed)', dependencyTypesNot: ['type-only'] },
  },
  {
    name: 'cluster-is-loaded-late',
    comment: 'A question to a running cluster needs none of its code: with it, the command would start thrice as slow.',
    from: { path: '^src/cli/', pathNot: withCluster },
    to: {
      path: ['^src/index\\.ts$', '^src/service/', ...withCluster],
      // The rules for the options of `up` import nothing.
      pathNot: '^src/service/access\\.ts$',
      dependencyTypesNot: ['dynamic-import', 'type-only'],
    },
  },
  only({
    name: 'actors-are-shells',
    from: '^actors/',
    may: [
      'offline',
      ...core,
      ...clients,
      'consensus/ports',
      'consensus/node',
      'consensus/metrics',
      'metadata',
      'runtime',
      'etcd',
      'kafka/broker',
      'kafka/client/exchange-ports',
      'kafka/protocol',
      'kafka/registry',
      'cluster/hosts/cluster-actors',
      'cluster/kafka/hosts/kafka-actors',
      'definitions/node-id',
      'definitions/entry-globals',
    ].map(pathOf),
    comment: 'The rest lives in the host thread.',
  }),
  {
    name: 'actors-are-loaded-by-url',
    comment: 'An actor lives in a thread of its own; imported, its state would live in the wrong one.',
    from: {},
    to: { path: '^actors/', pathNot: '^actors/(state-store|replay)\\.ts$' },
  },
  {
    name: 'product-knows-no-test',
    comment: 'Neither tests nor benchmarks are shipped.',
    from: { path: '^(src|actors)/' },
    to: { path: '^(test|bench)/' },
  },
  only({
    name: 'cluster-tests-use-the-public-api',
    from: '^test/(cluster/(?!parts/|kafka/parts/).*|(etcd|linearizability)/[^/]+)$',
    may: [
      '^src/(index|kafka/broker/wait-durations)\\.ts$',
      '^test/support/',
      '^test/metadata/(groups/naive-groups|naive-model)\\.ts$',
    ],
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
    in: [...['metadata', 'definitions', 'simulation/workloads'].map(pathOf), '^test/definitions/'],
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
    in: '^src/(console|build)/',
    comment: 'They are built into the page; nobody installs them.',
  }),
  packagesOnlyIn({
    name: 'yaml-only-where-it-is-loaded-late',
    packages: ['yaml'],
    in: '^src/metadata/formats/(parse-kafka-topics|yaml-aliases)\\.ts$|^src/cli/input/users-file\\.ts$|^test/',
    comment: 'The parser takes as long to load as a quarter of the start of a cluster.',
  }),
  packagesOnlyIn({
    name: 'jose-only-for-signed-tokens',
    packages: ['jose'],
    in: '^src/kafka/broker/security/(signed-token|signing-keys)\\.ts$|^test/',
    comment: 'A broker without keys for tokens does not load it.',
  }),
  packagesOnlyIn({
    name: 'schema-libraries-only-in-formats',
    packages: ['protobufjs', '@cfworker/json-schema'],
    in: '^src/kafka/registry/formats/|^src/etcd/etcd-schema\\.ts$|^test/',
    comment: 'A cluster without a registry loads none of them.',
  }),
  {
    name: 'registry-is-loaded-late',
    comment: 'A static import would load the libraries of its formats with the public API.',
    from: { path: '^src/', pathNot: '^src/(kafka/registry/|cluster/kafka/helpers/schema-messages\\.ts$)' },
    to: {
      path: '^src/(kafka/registry/(?!files/|contexts|faults)|cluster/kafka/helpers/schema-messages\\.ts$)',
      dependencyTypesNot: ['dynamic-import', 'type-only'],
    },
  },
  {
    name: 'snapshots-are-compared-late',
    comment: 'A static import would load the serializer of definitions with the public API.',
    from: { path: '^src/', pathNot: '^src/offline/(verify-folder|unify-snapshots)\\.ts$' },
    to: { path: '^src/offline/(compare|unify)-snapshots\\.ts$', dependencyTypesNot: ['dynamic-import', 'type-only'] },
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
      'A user installs without them. The types of Node are needed by the compiler only, and Vitest by its users. immer, json-schema-faker and regexpp are bundled.',
    from: { path: '^(src|actors)/', pathNot: '^src/(console/|build/|launchers/node/vitest[.-])' },
    to: {
      dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      pathNot: '^node_modules/(@types/node|immer|json-schema-faker|@eslint-community/regexpp)/',
    },
  },
  {
    name: 'only-the-simulation-command-does-io',
    comment:
      'Pure folders import no built-in of Node but the digest, types and type checks; the linter forbids their globals.',
    from: {
      path: ['^src/(consensus/(raft|transport|state-machine|node)|simulation|etcd/log)/', pathOf('metadata')],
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
        '^(actors|test|bench)/|^src/(index|cli/main|runtime/without-break|build/verify|simulation/command/(main|worker)|console/vite\\.config)\\.ts$|\\.d\\.ts$',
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
      pathNot:
        '^(conclave|conclave/(testing|state-machine|serve|bench|vitest|jest|node-test|uvu)|@platformatic/kafka)$',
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
