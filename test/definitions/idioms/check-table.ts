/**
 * Runs the table of idioms in `rows.js` with small and large values, in each format, as an ES module and as CommonJS,
 * and in development and production.
 */
import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import '../../../src/base/platform/build-if-stale.ts';
import { download } from '../../support/project/downloads.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import type { TableReport } from './run-table.ts';

const RUNNER = fileURLToPath(new URL('run-table.ts', import.meta.url));
const TIMEOUT_MS = 600_000;
/** The larger size is above every threshold of the drafts. */
const FULL_SIZES = '10,5000';
/** npm installed this version with Conclave up to 3.0.0, so users' logs were written with it. */
export const PINNED_IMMER = '11.2.10';
/** The name under which the table loads each library, its package, its locked version, and its newest one. */
const LIBRARIES = [
  ['immer', 'immer', '11.2.28', 'latest'],
  ['immer-pinned', 'immer', PINNED_IMMER, PINNED_IMMER],
  ['immer-10', 'immer', '10.2.0', '10'],
  ['@reduxjs/toolkit', '@reduxjs/toolkit', '2.17.0', 'latest'],
  ['lodash', 'lodash', '4.18.1', 'latest'],
  ['rfdc', 'rfdc', '1.4.1', 'latest'],
  ['klona', 'klona', '2.0.6', 'latest'],
  ['mutative', 'mutative', '2.0.0', 'latest'],
  ['cbor2', 'cbor2', '2.4.2', 'latest'],
  ['zod', 'zod', '4.7.4', 'latest'],
  ['decimal.js', 'decimal.js', '10.6.0', 'latest'],
  ['cron-parser', 'cron-parser', '5.12.2', 'latest'],
  ['luxon', 'luxon', '3.7.2', 'latest'],
  ['nanoid', 'nanoid', '5.1.6', '5'],
  ['uuid', 'uuid', '14.0.3', 'latest'],
  ['xstate', 'xstate', '5.33.5', 'latest'],
] as const;

async function newestVersion(name: string, range: string): Promise<string> {
  const { stdout } = await runProgram('.', 'npm', ['view', `${name}@${range}`, 'version', '--json']);
  const versions = [JSON.parse(stdout) as string | string[]].flat();
  return versions.toSorted(new Intl.Collator('en', { numeric: true }).compare).at(-1) ?? range;
}

/** Returns the folder that contains `node_modules`. */
async function installLibraries(choice: 'locked' | 'newest'): Promise<string> {
  const dependencies: Record<string, string> = {};
  for (const [alias, name, locked, range] of LIBRARIES)
    dependencies[alias] = `npm:${name}@${choice === 'locked' ? locked : await newestVersion(name, range)}`;
  const manifest = JSON.stringify({ dependencies });
  const files = { 'package.json': manifest, 'load.mjs': 'export const load = (name) => import(name);\n' };
  const folder = `idioms-${createHash('sha256').update(manifest).digest('hex').slice(0, 8)}`;
  return download(folder, ['npm', 'install', '--no-audit', '--no-fund', '--ignore-scripts', '--loglevel=error'], files);
}

export async function checkTable(choice: 'locked' | 'newest', sizes = FULL_SIZES): Promise<void> {
  const libraries = await installLibraries(choice);
  const problems: string[] = [];
  for (const system of ['module', 'commonjs'])
    for (const environment of ['development', 'production']) {
      const words = [`NODE_ENV=${environment}`, process.execPath, RUNNER, libraries, system, sizes];
      const report = JSON.parse((await runProgram('.', 'env', words, TIMEOUT_MS)).stdout) as TableReport;
      const conditions = `${system}, ${environment}`;
      console.log(`${conditions}: ${report.cells - report.problems.length} of ${report.cells} cells are right`);
      assert.ok(report.completeQueries > 60, `Only ${report.completeQueries} queries have run to their end.`);
      problems.push(...report.problems.map((problem) => `${conditions}, ${problem}`));
    }
  assert.is(problems.join('\n'), '');
}
