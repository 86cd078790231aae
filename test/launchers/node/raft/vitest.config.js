/** A scenario fails on purpose, so the file has no name that a runner would find by itself. */
export default { test: { include: ['test/launchers/node/raft/in-vitest.js'], testTimeout: 120_000 } };
