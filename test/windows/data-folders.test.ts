/**
 * Data folders on Windows, which refuses to replace open files and ignores the case of names.
 * @long Wine starts for each test.
 */
import { fileURLToPath } from 'node:url';
import { casesOf } from '../support/in-full.ts';
import { succeeded } from '../support/windows/commands.ts';
import type { Scenario } from '../support/windows/storage-program.ts';
import { runNode, toWindowsPath, windowsSuite } from '../support/windows/wine.ts';

const PROGRAM = toWindowsPath(fileURLToPath(new URL('../support/windows/storage-program.ts', import.meta.url)));
const SCENARIOS: Readonly<Record<Scenario, string>> = {
  oddNames: 'topics with names that Windows reserves or confuses outlast a restart, in a folder with one owner',
  compaction: 'compaction replaces a segment that is open',
  namesake: 'the log of a deleted topic is not taken for that of its successor',
  lostSegment: 'a broker finds its checkpoints, and so reports a segment that has lost its messages',
  scanner: 'a file that another program holds for a moment is opened, replaced and removed',
};

const { test, run } = windowsSuite('data folders on Windows');

for (const [scenario, name] of casesOf(SCENARIOS, 'oddNames', 'compaction', 'scanner')) {
  test(name, async (cwd) => {
    await succeeded(runNode([PROGRAM, scenario], { cwd }));
  });
}

run();
