/**
 * Each launcher fails loudly if a private part of its runner has changed.
 * @proof Each change is a run of the runner.
 */
import { suite } from 'uvu';
import { installWithNpm } from '../../../support/project/downloads.ts';
import { checkRenamings, type Renaming } from './changed-runner.ts';

const test = suite('a runner that has changed');

const inFiles = (files: RegExp, ...texts: string[]): Renaming[] => texts.map((text) => [files, text]);

const EVENTS = ['onAfterRunSuite', 'onBeforeRunTask', 'onBeforeTryTask', 'onAfterRunTask'];

test('Vitest', async () =>
  checkRenamings(
    {
      name: 'Vitest 4.1.12',
      launcher: 'vitest',
      home: await installWithNpm('vitest@4.1.12', 'vite@7.1.12'),
      command: [process.execPath, 'node_modules/vitest/vitest.mjs', 'run'],
    },
    [
      // The methods exist, but are no longer called. Vitest itself cannot do without `onBeforeRunSuite`.
      ...inFiles(/^@vitest.runner/, ...EVENTS, 'onFinished'),
      ...inFiles(/^conclave.dist.library.vitest/, ...EVENTS, 'onBeforeRunSuite'),
      ...inFiles(/^conclave.dist.library.vitest/, 'getCurrentSuite', 'getSuiteHooks'),
      ...inFiles(/^conclave.*vitest-fixtures/, 'tasks', 'collector', 'fixtures', 'scope', 'fn'),
    ],
  ));

test('Jest', async () =>
  checkRenamings(
    {
      name: 'Jest 30.5.2',
      launcher: 'jest',
      home: await installWithNpm('jest@30.5.2'),
      command: [process.execPath, 'node_modules/jest/bin/jest.js', '--transform={}'],
    },
    [
      ...inFiles(/^jest-circus/, 'JEST_STATE_SYMBOL', 'rootDescribeBlock', 'currentDescribeBlock'),
      ...inFiles(/^jest-circus/, 'currentlyRunningTest', 'hooks', 'children'),
      ...inFiles(/^conclave.*jest\.cjs/, 'testTimeout', 'concurrent', 'errors', 'timeout', 'parent', 'fn'),
    ],
  ));

test('node:test', () =>
  checkRenamings(
    {
      name: `node:test of Node ${process.versions.node}`,
      launcher: 'node-test',
      command: [process.execPath, 'a.test.mjs'],
    },
    inFiles(
      /^conclave.*node-test\.cjs/,
      ...['parentTest', 'runHook', 'createHook', 'hooks', 'subtests', 'parent', 'startTime', 'endTime'],
      ...['reportedType', 'ctx', 'fn'],
    ),
  ));

test.run();
