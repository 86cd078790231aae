/**
 * A project that emits declarations can export its fixtures, and wrap the library's functions.
 * @long It builds the types, and runs the compiler.
 */
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { buildTypes, runProgram } from '../../support/project/installed-package.ts';
import { inRepository } from '../programs.ts';

const test = suite('declarations of fixtures');
const PROGRAM = `
import { testCluster, testStore } from 'conclave/node-test';
export const untyped = testCluster(JSON.parse('{}'));
export const started = await untyped;
export const others = { kafka: testCluster(), store: testStore() };

import type { ConnectedStateMachine } from 'conclave';
import { defineStateMachine } from 'conclave/state-machine';
import { simulate, type Draw } from 'conclave/testing';
export const saverOf = (replica: ConnectedStateMachine) => replica.takeSnapshot.bind(replica);
const stateMachine = defineStateMachine({ name: 'a', state: () => ({ n: 0 }), commands: { add: (state) => ++state.n } });
declare const next: (random: Draw, commands: object, state: { n: number }) => Uint8Array;
simulate({ stateMachine, operations: (...given) => next(...given), queries: (...given) => next(...given) });`;

/** Resolves with the compiler's errors. */
const compile = (program: string): Promise<string> =>
  withDataDir(async (folder) => {
    await buildTypes();
    await mkdir(join(folder, 'node_modules'));
    await symlink(inRepository('.'), join(folder, 'node_modules/conclave'));
    await symlink(inRepository('node_modules/@types'), join(folder, 'node_modules/@types'));
    await writeFile(join(folder, 'fixtures.mts'), program);
    const flags = '--declaration --strict --skipLibCheck --module nodenext --target es2022 --types node'.split(' ');
    const words = [inRepository('node_modules/typescript/bin/tsc'), ...flags, 'fixtures.mts'];
    return runProgram(folder, process.execPath, words).then(() => '', String);
  });

test('the result of each kind of options has a name', async () => assert.is(await compile(PROGRAM), ''));

test('a wrong option of simulate() is the one that the compiler blames, for a definition and for bytes', async () => {
  const errors = await compile(`${PROGRAM}
simulate({ stateMachine, operations: (_, commands) => commands.add(), postconditions: { grows: ({ after }) => void after.n } });
declare const create: () => import('conclave/testing').StateMachine & { total: number };
simulate({ stateMachine: create, operations: (random) => Uint8Array.of(random.integer(1, 9)), invariants: { low: ({ total }) => total } });`);
  assert.equal(
    errors.match(/Type '\w+' is not assignable to type '\w+'/g),
    ["Type 'undefined' is not assignable to type 'boolean'", "Type 'number' is not assignable to type 'boolean'"],
    errors,
  );
  assert.is(errors.match(/error TS/g)?.length, 2, errors);
});

test.run();
