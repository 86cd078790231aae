/** What a test file loads before its first message. Each module costs every start time and memory. */
import { isAscii } from 'node:buffer';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../../src/base/platform/built-files.ts';
import * as source from '../../../../src/index.ts';
import { randomUuid } from '../../../../src/base/random/random-uuid.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { runProgram } from '../../../support/project/installed-package.ts';

const test = suite('cost of a start');
const built = fileURLToPath(builtFile(''));
const PROGRAM = join(built, '../test/cluster/kafka/brokers/list-loaded.cjs');

const EVERY_THREAD = ['comlink', 'piscina', 'node:perf_hooks', 'node:vm', 'node:zlib'];
/** What each thread may load, beyond the Node modules that a bare thread has. Newer versions have more of those. */
const ALLOWED: Record<string, string[]> = {
  host: [
    'crc-32',
    'node:assert',
    'node:crypto',
    'node:module',
    'node:net',
    'node:os',
    'node:timers/promises',
    'node:util/types',
  ],
  // Node's `listen` loads the last four.
  broker: ['crc-32', 'node:crypto', 'node:net', 'node:child_process', 'node:cluster', 'node:dgram', 'node:dns'],
  'metadata-store': ['immer', 'node:util/types'],
  'raft-node': [],
  'transport-link': [],
};

interface Loaded {
  readonly modules: string[];
  readonly files: string[];
}

/** The package of a file. The source map of a bundle names the packages inside it. */
function packagesOf(file: string): string[] {
  const map = `${file}.map`;
  const isBundle = file.startsWith(built) && existsSync(map);
  const paths = isBundle ? (JSON.parse(readFileSync(map, 'utf8')) as { sources: string[] }).sources : [file];
  return paths.flatMap((path) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
}

test('by the first message, no thread has loaded a package or a Node module that is not listed for it', () =>
  withDataDir(async (folder) => {
    const environment = ['-u', 'NODE_V8_COVERAGE', `CONCLAVE_CODE_CACHE=${folder}`, 'CONCLAVE_THREAD_PRELOADS=on'];
    const command = [process.execPath, '--require', PROGRAM, PROGRAM, join(built, 'library/index.js')];
    const { stdout } = await runProgram(built, 'env', [...environment, ...command], 60_000);
    const kinds = new Set<string>();
    for (const line of stdout.trim().split('\n')) {
      const { modules, files } = JSON.parse(line) as Loaded;
      const bundles = files.filter((file) => file.startsWith(built)).map((file) => basename(file, '.cjs'));
      const kind = bundles.find((name) => name in ALLOWED) ?? 'host';
      kinds.add(kind);
      const loaded = new Set([...modules.map((name) => `node:${name}`), ...files.flatMap(packagesOf)]);
      assert.ok(loaded.has('comlink') && loaded.has('node:zlib'), `the list of ${kind} is complete`);
      for (const name of [...EVERY_THREAD, ...(ALLOWED[kind] ?? [])]) loaded.delete(name);
      assert.equal({ kind, unexpected: [...loaded] }, { kind, unexpected: [] });
      assert.not.match(bundles.join(), /schema|drill|service|known-faults|all-exports|apply/);
    }
    assert.equal([...kinds].sort(), Object.keys(ALLOWED).sort());
  }));

test('the bundles are ASCII, which V8 keeps with one byte for each character', () => {
  const bundles = ['threads', 'commonjs'].flatMap((folder) =>
    readdirSync(join(built, folder)).flatMap((name) => (name.endsWith('.cjs') ? join(built, folder, name) : [])),
  );
  assert.ok(bundles.length > 0);
  assert.equal(
    bundles.filter((file) => !isAscii(readFileSync(file))),
    [],
  );
});

test('the exports that are loaded at their first call are functions, and give the same results', async () => {
  const bundled = (await import(pathToFileURL(join(built, 'library/index.js')).href)) as typeof source;
  const kinds = (library: object): string[] =>
    Object.entries(library).map(([name, value]) => `${name}: ${typeof value}, ${/^class/.test(String(value))}`);
  assert.equal(kinds(bundled), kinds(source));
  assert.equal(bundled.defaultTopicConfig(), source.defaultTopicConfig());
  assert.instance(await bundled.readMetadata('').catch((error: unknown) => error), bundled.ClusterError);
});

test("random UUIDs differ although a user's test has mocked Node's function", () => {
  const mocked = mock.method(crypto, 'randomUUID', () => 'constant');
  syncBuiltinESMExports();
  try {
    assert.is.not(randomUuid(), randomUuid());
  } finally {
    mocked.mock.restore();
    syncBuiltinESMExports();
  }
});

test.run();
