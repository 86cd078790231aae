/** The Raft scenarios in node:test. */
import { before, beforeEach, test } from 'node:test';
import { testCluster } from 'conclave/node-test';
import declare from './scenarios.cjs';

declare({ testCluster, test, beforeAll: before, beforeEach });
