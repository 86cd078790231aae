/** All faults, in the order in which a drill injects them. */
import type { Fault } from './fault.js';
import { acceptanceLost, lockExpired } from './acceptances.js';
import { ackLost } from './ack-lost.js';
import { killedAfterWrite, killedBeforeWrite, stoppedAtWrite } from './at-write.js';
import { coordinatorMoved } from './coordinator-moved.js';
import { endTxnLost } from './end-txn-lost.js';
import { evicted } from './evicted.js';
import { leaderLost } from './leader-lost.js';
import { leaderMoved } from './leader-moved.js';
import { offsetExpired } from './offset-expired.js';
import { outage } from './outage.js';
import { rebalance } from './rebalance.js';
import { registryOutage } from './registry-outage.js';
import { serviceDoubled } from './service-doubled.js';
import { serviceFrozen } from './service-frozen.js';
import {
  killedAfterCommit,
  killedAfterDelivery,
  killedBeforeAcceptance,
  killedBeforeCommit,
} from './service-killed.js';
import { serviceStopped } from './service-stopped.js';
import { tombstone } from './tombstone.js';
import { transactionExpired } from './transaction-expired.js';
import { unreadable } from './unreadable.js';
import { writeDenied } from './write-denied.js';
import { writeRefused } from './write-refused.js';

export const FAULTS: readonly Fault[] = [
  ackLost,
  writeRefused,
  leaderMoved,
  leaderLost,
  outage,
  writeDenied,
  evicted,
  offsetExpired,
  rebalance,
  coordinatorMoved,
  tombstone,
  unreadable,
  registryOutage,
  endTxnLost,
  transactionExpired,
  acceptanceLost,
  lockExpired,
  killedAfterDelivery,
  killedBeforeCommit,
  killedAfterCommit,
  killedBeforeAcceptance,
  serviceStopped,
  serviceDoubled,
  serviceFrozen,
  killedBeforeWrite,
  killedAfterWrite,
  stoppedAtWrite,
];
