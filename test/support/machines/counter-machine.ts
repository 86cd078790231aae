/**
 * The smallest state machine: it adds the first byte of each entry and returns the sum. It throws on 255, which a test
 * uses as a bug.
 */
import type { StateMachine } from '../../../src/index.ts';

export const name = 'counter';

export default function createCounter(): StateMachine {
  let sum = 0;
  return {
    apply(entry) {
      const [value = 0] = entry;
      if (value === 255) throw new Error('255 is too much');
      sum += value;
      return sum;
    },
    query: () => sum,
    snapshot: () => new TextEncoder().encode(String(sum)),
    restore(snapshot) {
      sum = Number(new TextDecoder().decode(snapshot));
    },
  };
}
