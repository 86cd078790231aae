/** The Raft scenarios in node:test. */
import { before, beforeEach, test } from 'node:test';
import { testCluster, testStore } from 'conclave/node-test';
import declare from './scenarios.cjs';

declare({ testCluster, testStore, test, beforeAll: before, beforeEach });
