/** A state machine that adds bytes. Node's analysis of CommonJS does not find its export `name`. */
function createSum() {
  let sum = 0;
  return {
    apply: ([value]) => (sum += value),
    query: () => sum,
    snapshot: () => Buffer.from(String(sum)),
    restore: (bytes) => void (sum = Number(Buffer.from(bytes))),
  };
}

module.exports = Object.defineProperty(createSum, 'name', { value: 'sum', enumerable: true });
