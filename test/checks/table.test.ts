/**
 * Every public wait can keep waiting, every fault has its effect, and every check of the simulator can fail. The types
 * of the rows keep the table complete.
 * @long It runs two clusters, and simulations with planted defects.
 */
import { suite } from 'uvu';
import type { Cluster } from '../../src/index.ts';
import * as calls from './call-rows.ts';
import * as kafka from './kafka-rows.ts';
import * as raft from './raft-rows.ts';
import * as requests from './request-rows.ts';
import type { MethodRows, Row } from './rows.ts';
import { CHECKS } from './simulator-rows.ts';
import * as store from './store-rows.ts';

const test = suite('waits, faults and checks');

const cluster: MethodRows<Cluster> = { ...raft.CLUSTER, ...calls.CLUSTER, ...kafka.CLUSTER, ...requests.CLUSTER };

const TABLE: Record<string, Record<string, Row>> = {
  cluster,
  node: raft.NODE,
  link: raft.LINK,
  broker: kafka.BROKER,
  brokerLink: kafka.BROKER_LINK,
  topic: kafka.TOPIC,
  requestFault: requests.REQUEST_FAULT,
  registryFault: requests.REGISTRY_FAULT,
  recording: requests.RECORDING,
  store: store.STORE,
  groups: store.GROUPS,
  view: store.VIEW,
  simulator: { checks: CHECKS },
};

for (const [subject, rows] of Object.entries(TABLE)) {
  for (const [name, row] of Object.entries(rows)) {
    for (const [claim, evidence] of Object.entries(row)) test(`${subject}.${name}: ${claim}`, evidence);
  }
}

test.run();
