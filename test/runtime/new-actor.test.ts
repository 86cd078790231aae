/**
 * Follows "Add an actor" of `actors/README.md` in a copy of the source, and makes typical mistakes in that example.
 * @long It runs the compiler and the bundler.
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('a new actor');
const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string) => fs.readFileSync(join(root, path), 'utf8');

const [row = '', actor = '', use = ''] = Array.from(
  read('actors/README.md').matchAll(/```ts\n(.*?)```/gs),
  ([, code]) => code,
);
const host = `import { createActorSystem } from '../src/runtime/actor-system.ts';
import type { ClusterActors } from '../src/cluster/hosts/cluster-actors.ts';
const system = createActorSystem<ClusterActors>(null);
const callTimeoutMs = 60_000;
${use}`;

const TABLE = 'src/cluster/hosts/cluster-actors';
const actorOf = (kind: string) =>
  `import('../src/runtime/actor-system.ts').Actor<import('../${TABLE}.ts').ClusterActors['${kind}']>`;
const MISTAKES: readonly (readonly [source: string, error: RegExp])[] = [
  [host.replace('start:', 'strat:'), /'strat' does not exist/],
  [host.replace('{ totals }', '{ total: totals }'), /'total' does not exist/],
  [host.replace('add(2)', "add('2')"), /'string' is not assignable/],
  [
    `export const asNode = (link: ${actorOf('transport-link')}): ${actorOf('raft-node')} => link;`,
    /TransportLinkControl.* is not assignable/,
  ],
  [actor.replace('config.start', 'config.strat'), /'strat' does not exist/],
  [actor.replace("'totals'", "'total'"), /"total".* is not assignable/],
  [actor.replace('add: (amount)', 'plus: (amount: number)'), /plus.* is not assignable/],
];

test('the example runs, and the compiler refuses each mistake', () =>
  withDataDir(async (cwd) => {
    const node = (...words: string[]) => spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
    for (const path of ['src', 'package.json', 'tsconfig.json'])
      fs.cpSync(join(root, path), join(cwd, path), { recursive: true });
    fs.symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction');
    for (const folder of ['actors', 'test']) fs.mkdirSync(join(cwd, folder));
    const include = ['actors', 'test', 'src/runtime', 'src/base/collections', 'src/cli/launch/request-thread.ts'];
    const files = {
      'example.json': JSON.stringify({ extends: './tsconfig.json', include }),
      [`${TABLE}.ts`]: read(`${TABLE}.ts`).replace('interface ClusterActors {', `$&${row}`),
      'actors/counter.ts': actor,
      'test/host.ts': host,
      ...Object.fromEntries(MISTAKES.map(([source], index) => [`test/mistake-${index}.ts`, source])),
    };
    for (const [path, source] of Object.entries(files)) fs.writeFileSync(join(cwd, path), source);

    const errors = node('node_modules/typescript/bin/tsc', '-p', 'example.json').stdout.match(/^\S.*/gm) ?? [];
    assert.equal(
      errors.filter((line) => !line.includes('mistake-')),
      [],
    );
    for (const [index, [, expected]] of MISTAKES.entries())
      assert.match(errors.filter((line) => line.includes(`mistake-${index}`)).join(), expected);

    // The copy has only this actor, so only its threads can be built.
    fs.writeFileSync(join(cwd, 'src/base/platform/build-if-stale.ts'), '');
    node('-e', "import('./src/build/bundles.ts').then(({ bundleThreads }) => bundleThreads(() => {}))");
    const { stdout, stderr } = node('test/host.ts');
    assert.is(stdout, '3\nstopped at 3\n', stderr);
  }));

test.run();
