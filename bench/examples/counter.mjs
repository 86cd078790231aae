// A state machine and its load in one module: conclave bench ./counter.mjs --durability memory,fsync
export const name = 'counter';
export const stateMachine = new URL(import.meta.url);

export default function createCounter() {
  let sum = 0;
  return {
    apply: ([value]) => (sum += value),
    snapshot: () => new TextEncoder().encode(String(sum)),
    restore: (bytes) => void (sum = Number(new TextDecoder().decode(bytes))),
  };
}

const ONE = Uint8Array.of(1);
export const operation = ({ cluster }) => cluster.propose(ONE);
