/** A state machine that adds bytes. Node's analysis of CommonJS does not find its export `name`. */
/* oxlint-disable typescript/no-require-imports -- it is CommonJS on purpose */
const { currentNodeId } = require('conclave/state-machine');

function createSum() {
  let sum = 0;
  return {
    apply([value, faultyNode, throws]) {
      if (faultyNode !== currentNodeId()) return (sum += value);
      if (throws) throw new Error('a planted crash');
      return -1;
    },
    query: () => sum,
    snapshot: () => Buffer.from(String(sum)),
    restore: (bytes) => void (sum = Number(Buffer.from(bytes))),
  };
}

module.exports = Object.defineProperty(createSum, 'name', { value: 'sum', enumerable: true });
