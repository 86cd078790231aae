/** What a seed generates for `conclave drill`: a service and its test, which are programs that print what they do. */
import { createRandom, drawChance, drawInteger } from '../../../../src/base/random/random.ts';
import { pick } from '../plan.ts';

export type ProgramPlan = ReturnType<typeof programPlanOf>;

export const CLIENT = 'biller';
export const GROUP = 'billing';
export const ORDERS = ['o0', 'o1', 'o2', 'o3', 'o4', 'o5'];

export function programPlanOf(seed: number) {
  const random = createRandom(seed);
  return {
    seed,
    /** The database is a file, which the brokers cannot see. */
    output: pick(random, ['topic', 'topic', 'database'] as const),
    /** `buffered` commits each order at once, and saves the results at the end of the fetch. */
    commits: pick(random, ['after', 'after', 'before', 'buffered'] as const),
    /** What follows a failed write or commit. `dies` ends the worker, while its heartbeats go on. */
    errors: pick(random, ['retries', 'dies', 'dies', 'exits'] as const),
    /** Whether the drill starts the service with `--service`. If not, it runs in the process of the test. */
    isStarted: drawChance(random, 0.7),
    /** Whether the test sends its orders with a Kafka client, or with the helpers. */
    hasProducer: drawChance(random, 0.5),
    partitions: drawInteger(random, 1, 3),
    /** A strict test wants each result once, a complete one at least once, and a lax one wants any result. */
    test: pick(random, ['strict', 'strict', 'complete', 'lax'] as const),
    /** How long the test waits under a fault without progress. Null: until the drill ends it. */
    patienceMs: pick(random, [2_000, 5_000, 8_000, null]),
  };
}
