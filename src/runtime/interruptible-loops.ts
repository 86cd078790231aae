/**
 * V8 14 cannot interrupt some loops that it has unrolled, such as one that only calls `new Array(n)`. Neither a kill
 * nor the heap limit would end a state machine's thread in such a loop.
 */
import { setFlagsFromString } from 'node:v8';

/** The flag holds for the whole process. Set it before the folder of compiled code is chosen, which depends on it. */
export function keepLoopsInterruptible(): void {
  if ('Bun' in globalThis || 'Deno' in globalThis) return;
  setFlagsFromString('--no-turboshaft-loop-unrolling');
}
