/** Runs the Maven project in `jvm/spring` against the packed jar. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.js';
import { packed, runProgram } from '../support/installed-package.js';
import { repositoryRoot } from '../support/repository.js';

const TIMEOUT_MS = 12 * 60_000;

/** Asserts that exactly this many tests run, and that they pass. `flags` are for Maven. */
export async function passInSpring(count: number, ...flags: string[]): Promise<void> {
  if (findProgram('mvn') === null) {
    console.log('skipped: the launcher under Spring: there is no mvn on PATH (apt-get install maven)');
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'conclave-spring-'));
  try {
    cpSync(fileURLToPath(new URL('test/launchers/jvm/spring', repositoryRoot)), folder, { recursive: true });
    const variables = [`XDG_CACHE_HOME=${folder}/cache`, 'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'];
    const maven = ['mvn', '--batch-mode', 'test', `-Djar=${await packed('jar')}`, ...flags];
    const { stdout } = await runProgram(folder, 'env', [...variables, ...maven], TIMEOUT_MS);
    assert.match(stdout, new RegExp(`Tests run: ${count}, Failures: 0, Errors: 0, Skipped: 0$`, 'm'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
