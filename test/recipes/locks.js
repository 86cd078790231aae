/**
 * A lock service with leases, as a state machine. It has no timer and reads no clock, since a node may apply an entry
 * days after the others. Each command brings its sender's time instead.
 */
import { enableMapSet, produce } from 'immer';

enableMapSet();

const encode = (value) => new TextEncoder().encode(JSON.stringify(value));
const decode = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** Acquires a lock, or renews the owner's lease. Result: the lock's lease, which may be another owner's. */
export const acquire = (lock, owner, leaseMs, now = Date.now()) =>
  encode({ type: 'acquire', lock, owner, leaseMs, now });
/** Result: null, or the lease of another owner. */
export const release = (lock, owner, now = Date.now()) => encode({ type: 'release', lock, owner, now });
/** A query. Result: the lease as of the last command, or null. */
export const leaseOf = (lock) => encode(lock);

const next = produce((state, { type, lock, owner, leaseMs, now }, index) => {
  // A sender whose clock is behind must not revive a lease.
  state.now = Math.max(state.now, now);
  for (const [name, { expiresAt }] of state.leases) if (expiresAt <= state.now) state.leases.delete(name);
  const lease = state.leases.get(lock);
  if (lease !== undefined && lease.owner !== owner) return;
  if (type === 'release') state.leases.delete(lock);
  // The log index is a fencing token: a resource that has seen a higher one refuses the former owner.
  else state.leases.set(lock, { owner, token: lease?.token ?? index, expiresAt: state.now + leaseMs });
});

export default function createLocks() {
  let state = { now: 0, leases: new Map() };
  return {
    apply(entry, { index }) {
      const command = decode(entry);
      state = next(state, command, index);
      return state.leases.get(command.lock) ?? null;
    },
    query: (request) => state.leases.get(decode(request)) ?? null,
    snapshot: () => encode([state.now, [...state.leases]]),
    restore(snapshot) {
      const [now, leases] = decode(snapshot);
      state = { now, leases: new Map(leases) };
    },
    state: () => state,
  };
}
