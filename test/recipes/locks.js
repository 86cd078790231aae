/**
 * A lock service with leases. A lease has expired once a caller's clock says so, which a watch of `leaseOf` notices.
 * So it needs no timer. A wrong clock can end a lease early, which the fencing token makes safe.
 */
import { defineStateMachine } from 'conclave/state-machine';

function activeLease(leases, lock, now) {
  const lease = leases.get(lock);
  return lease !== undefined && now < lease.since + lease.leaseMs ? lease : null;
}

export default defineStateMachine({
  name: 'locks',
  state: () => ({ leases: new Map() }),
  commands: {
    /** Acquires a lock, or renews the owner's lease. Returns the lock's lease, which may be another owner's. */
    acquire({ leases }, lock, owner, leaseMs) {
      const lease = activeLease(leases, lock, this.now);
      if (lease !== null && lease.owner !== owner) {
        // An owner whose clock is far ahead must not keep the lock until then.
        lease.since = Math.min(lease.since, this.now);
        return lease;
      }
      // The log index is a fencing token: a resource that has seen a higher one refuses the former owner.
      leases.set(lock, { owner, token: lease?.token ?? this.index, since: this.now, leaseMs });
      return leases.get(lock);
    },
    release({ leases }, lock, owner) {
      if (leases.get(lock)?.owner !== owner) throw new Error(`${owner} does not hold the lock ${lock}`);
      leases.delete(lock);
    },
  },
  queries: {
    leaseOf({ leases }, lock) {
      return activeLease(leases, lock, this.now);
    },
  },
});
