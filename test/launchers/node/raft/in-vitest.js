/** The Raft scenarios in Vitest. */
import { testCluster } from 'conclave/vitest';
import { beforeAll, beforeEach, test } from 'vitest';
import declare from './scenarios.cjs';

declare({ testCluster, test, beforeAll, beforeEach });
