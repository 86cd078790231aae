/**
 * What the prose of the pages says about their commands. Each key is the beginning of a command, and applies to the
 * first such command of its page. A final newline demands the whole command. A key that matches none fails the test.
 */

export interface Note {
  /** Why the command is not run. */
  cannotRun?: string;
  /** A script that makes what the page names or assumes. It may use `$REPOSITORY`. */
  before?: string;
  /** If the page says that the command fails. */
  exitCode?: number;
}

const CLUSTER = 'conclave up --detach --nodes 1 --brokers 3 --eager --schema-registry --topic orders';
const GROUP = 'conclave group reset-offsets billing --to earliest --topic orders';
const SCHEMA = `echo '{"type":"record","name":"Order","fields":[{"name":"total","type":"long"}]}'`;
const TOPICS = `echo '{"kind":"KafkaTopic","metadata":{"name":"bills"},"spec":{"partitions":2,"replicas":1}}'`;
const DOCKER = { cannotRun: 'It needs Docker, and images from a registry.' };

export const PAGE_NOTES: Readonly<Record<string, Readonly<Record<string, Note>>>> = {
  'src/docs/start/containers.md': { 'docker compose exec': DOCKER },
  'src/docs/guides/benchmarks.md': {
    'git worktree add': {
      before: 'git init -q && git add *.ts && git -c user.name=a -c user.email=a@example.com commit -qm Start',
    },
    'npx conclave bench ops --only mix --checkout': { before: 'ln -s "$REPOSITORY" ../before' },
  },
  'src/docs/guides/between-tests.md': { 'conclave baseline': { before: `${CLUSTER}; ${GROUP}` } },
  'src/docs/guides/drill-example.md': {
    'conclave drill -- node': { exitCode: 1 },
  },
  'src/docs/guides/drills-in-ci.md': {
    'conclave drill --all': { before: 'cp "$REPOSITORY/test/recipes/drill/drill.txt" .' },
  },
  'src/docs/guides/drills.md': {
    'conclave drill --only ack-lost:shop': {
      before: `echo 'import { execSync } from "node:child_process"; execSync("pytest");' > orders.test.js`,
    },
  },
  'src/docs/guides/faults.md': { 'conclave broker kill': { before: CLUSTER } },
  'src/docs/guides/messages.md': { 'echo ': { before: CLUSTER } },
  'src/docs/guides/metadata.md': {
    'conclave migrate --data': {
      before: `conclave up --detach --data ./cluster-data --brokers 3 --topic orders; conclave down
        etcd > etcd.log 2>&1 &
        curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health`,
    },
    'conclave import': { before: `${TOPICS} > topics.yaml` },
  },
  'src/docs/guides/run-brokers.md': {
    'conclave snapshot restore kafka': {
      before: `${CLUSTER}; ${GROUP}; conclave snapshot save kafka.snapshot; conclave down`,
    },
    // A second cluster plays Apache Kafka.
    'conclave migrate --to kafka': {
      before: `conclave down
        conclave up --detach --listen 7401 --nodes 1 --brokers 3 --empty --strict --port 9092
        ${CLUSTER} --port 19092`,
    },
  },
  'src/docs/guides/upgrade.md': {
    'conclave up --state-machine ./bank-2.ts': {
      before:
        'conclave up --state-machine ./bank.ts --data ./bank-data --detach; conclave call deposit ann 5; conclave down',
    },
  },
  'src/docs/guides/platforms.md': {
    'node print-settings.js': {
      before: `${TOPICS} > ~/shop.yaml; echo 'console.log("num.partitions=3")' > print-settings.js`,
    },
  },
  'src/docs/guides/schemas.md': {
    'conclave run --schemas': { before: `mkdir -p src/main/avro; ${SCHEMA} > src/main/avro/orders-value.avsc` },
    'conclave schema check': { before: `${CLUSTER}; ${SCHEMA} > order.avsc` },
  },
  'src/docs/guides/security.md': {
    'conclave run --tls-cert': {
      before: `openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1
        printf '%s\\n' security.protocol=ssl ssl.ca.location=cert.pem > kcat.conf`,
    },
    'conclave run --sasl-users': {
      before: `echo admin:secret > users.txt
        printf '%s\\n' security.protocol=sasl_plaintext sasl.mechanism=PLAIN sasl.username=admin sasl.password=secret > kcat.conf`,
    },
  },
  'src/docs/guides/troubleshooting.md': { 'conclave clients': { before: `${CLUSTER}; ${GROUP}` } },
};

/** The note for each command, in their order. Throws for a key that matches no command. */
export function notesFor(path: string, commands: readonly string[]): Note[] {
  const notes = commands.map((): Note => ({}));
  for (const [start, note] of Object.entries(PAGE_NOTES[path] ?? {})) {
    const at = commands.findIndex((command) => `${command}\n`.startsWith(start));
    if (at < 0) throw new Error(`No command of ${path} begins with "${start}". Remove its note from page-notes.ts.`);
    notes[at] = note;
  }
  return notes;
}
