/** The Raft scenarios in Jest. */
const { testCluster } = require('conclave/jest');
const declare = require('./scenarios.cjs');

const { test, beforeAll, beforeEach } = globalThis;
declare({ testCluster, test, beforeAll, beforeEach });
