/** All planted defects, in the order of the rows of the list of known bugs. */
import type { SeededDefect } from './seeded-defect.ts';
import { BROKER_DEFECTS } from './seeded-broker-defects.ts';
import { SHARE_DEFECTS } from './seeded-share-defects.ts';
import { CONTROLLER_DEFECTS } from './seeded-controller-defects.ts';
import { ELECTION_DEFECTS } from './seeded-election-defects.ts';
import { ETCD_DEFECTS } from './seeded-etcd-defects.ts';
import { LOG_DEFECTS } from './seeded-log-defects.ts';
import { MEMBERSHIP_DEFECTS } from './seeded-membership-defects.ts';
import { NODE_DEFECTS } from './seeded-node-defects.ts';
import { OUTER_DEFECTS } from './seeded-outer-defects.ts';
import { STORAGE_DEFECTS } from './seeded-storage-defects.ts';
import { UPGRADE_DEFECTS } from './seeded-upgrade-defects.ts';

export const SEEDED_DEFECTS: readonly SeededDefect[] = [
  ...ELECTION_DEFECTS,
  ...LOG_DEFECTS,
  ...MEMBERSHIP_DEFECTS,
  ...OUTER_DEFECTS,
  ...STORAGE_DEFECTS,
  ...CONTROLLER_DEFECTS,
  ...ETCD_DEFECTS,
  ...BROKER_DEFECTS,
  ...SHARE_DEFECTS,
  ...NODE_DEFECTS,
  ...UPGRADE_DEFECTS,
].sort((one, other) => one.row - other.row);
