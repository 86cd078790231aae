/** The Raft scenarios in Vitest. */
import { testCluster, testStore } from 'conclave/vitest';
import { beforeAll, beforeEach, test } from 'vitest';
import declare from './scenarios.cjs';

declare({ testCluster, testStore, test, beforeAll, beforeEach });
