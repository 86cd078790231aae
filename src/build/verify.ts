/**
 * `npm run verify`: every check but the tests. All steps run, two at a time, and the failed ones are named at the end.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

interface Step {
  /** A program and its arguments, which every shell must read alike. */
  readonly line: string;
  readonly folder?: string;
}

/** The longest comes first, so that the others run beside it. */
const STEPS: readonly Step[] = [
  { line: 'oxlint --config oxlint.config.js' },
  { line: 'node test/launchers/lint.ts' },
  { line: 'node node_modules/typescript/bin/tsc --noEmit' },
  { line: 'oxfmt --check' },
  { line: 'node node_modules/typescript/bin/tsc -p src/console' },
  { line: 'depcruise src actors test bench' },
  { line: 'knip' },
  { line: 'node src/build/package/named-versions.ts' },
];

const waiting = STEPS.values();
const failed: string[] = [];

async function runSteps(): Promise<void> {
  for (const { line, folder = '.' } of waiting) {
    const [code] = (await once(spawn(line, { cwd: folder, shell: true, stdio: 'inherit' }), 'exit')) as [number | null];
    if (code !== 0) failed.push(line);
  }
}

await Promise.all([runSteps(), runSteps()]);
for (const line of failed) process.stderr.write(`Failed: ${line}\n`);
process.exitCode = failed.length === 0 ? 0 : 1;
