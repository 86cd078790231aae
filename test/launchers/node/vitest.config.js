/** The scenarios fail on purpose, so their file has no name that a runner would find by itself. */
export default { test: { include: ['test/launchers/node/in-vitest.js'] } };
