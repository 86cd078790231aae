/** The rows for the faults of a user's calls, and for chaos. */
import type { Cluster } from '../../src/index.ts';
import { PLAIN, shownBy, type MethodRows } from './rows.ts';

export const CLUSTER = {
  disturbCalls: {
    'makes a call fail': shownBy('cluster/faults/disturbed-calls', 'an unknown outcome has', '.disturbCalls('),
  },
  callDisturbances: PLAIN,
  chaos: { 'causes each fault': shownBy('cluster/faults/chaos', 'no acknowledged write is lost', '.chaos(') },
} satisfies Partial<MethodRows<Cluster>>;
