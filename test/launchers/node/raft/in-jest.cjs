/** The Raft scenarios in Jest. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const { testCluster, testStore } = require('conclave/jest');
const declare = require('./scenarios.cjs');

const { test, beforeAll, beforeEach } = globalThis;
declare({ testCluster, testStore, test, beforeAll, beforeEach });
