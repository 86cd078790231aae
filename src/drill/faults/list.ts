/** All faults, in the order in which a drill injects them. */
import type { Fault } from './fault.ts';
import { acceptanceLost, lockExpired } from './acceptances.ts';
import { ackLost } from './ack-lost.ts';
import { killedAfterWrite, killedBeforeWrite, stoppedAtWrite } from './at-write.ts';
import { coordinatorMoved } from './coordinator-moved.ts';
import { endTxnLost } from './end-txn-lost.ts';
import { evicted } from './evicted.ts';
import { leaderLost } from './leader-lost.ts';
import { leaderMoved } from './leader-moved.ts';
import { offsetExpired } from './offset-expired.ts';
import { outage } from './outage.ts';
import { rebalance } from './rebalance.ts';
import { registryOutage } from './registry-outage.ts';
import { serviceDoubled } from './service-doubled.ts';
import { serviceFrozen } from './service-frozen.ts';
import {
  killedAfterCommit,
  killedAfterDelivery,
  killedBeforeAcceptance,
  killedBeforeCommit,
} from './service-killed.ts';
import { serviceStopped } from './service-stopped.ts';
import { tombstone } from './tombstone.ts';
import { transactionExpired } from './transaction-expired.ts';
import { unreadable } from './unreadable.ts';
import { writeDenied } from './write-denied.ts';
import { writeRefused } from './write-refused.ts';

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
