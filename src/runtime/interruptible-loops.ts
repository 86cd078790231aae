/**
 * V8 14 cannot interrupt some loops that it has unrolled, such as one that only calls `new Array(n)`. Neither a kill
 * nor the heap limit would end a state machine's thread in such a loop.
 */
import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { saveCompiledCode } from './code-cache.ts';

const FREEZE = /^--?(no-?)?freeze-flags-after-init$/;

let isDecided = false;

/** The flag holds for the whole process, and V8 then rejects all cached code that was compiled without it. */
export function keepLoopsInterruptible(): void {
  if (isDecided) return;
  isDecided = true;
  if ('Bun' in globalThis || 'Deno' in globalThis || areFlagsFrozen()) return;
  saveCompiledCode();
  setFlagsFromString('--no-turboshaft-loop-unrolling');
}

/** V8 aborts the process at a change of a frozen flag. */
function areFlagsFrozen(): boolean {
  const words = (isMainThread ? process.execArgv : commandLine()).map((word) => word.replaceAll('_', '-'));
  return words.findLast((word) => FREEZE.test(word))?.includes('no') === false;
}

/** A thread may have an `execArgv` of its own. The report still has the flags of the process. */
function commandLine(): string[] {
  const report = process.report as NodeJS.ProcessReport & { excludeNetwork: boolean };
  const { excludeNetwork } = report;
  // It would otherwise look up the name of each socket's address.
  report.excludeNetwork = true;
  const { header } = report.getReport() as { header: { commandLine: string[] } };
  report.excludeNetwork = excludeNetwork;
  return header.commandLine;
}
