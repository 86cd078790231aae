/**
 * Importing this module builds the bundles whose sources have changed, so a program that runs from the source never
 * loads a stale one. In the bundles themselves, it is empty.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** Tells threads and child processes which checkout needs no further check. */
const BUILT = 'CONCLAVE_BUILT_CHECKOUT';
const build = fileURLToPath(new URL('../../build/build.js', import.meta.url));

if (process.env[BUILT] !== build) {
  const env = { ...process.env, NODE_OPTIONS: undefined, NODE_V8_COVERAGE: '' };
  const { status, error } = spawnSync(process.execPath, [build], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  if (status !== 0) throw error ?? new Error('The bundles could not be built, for the reasons above.');
  process.env[BUILT] = build;
}
