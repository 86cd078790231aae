/** The rows for faults of Kafka requests and of schema registry requests, with evidence for each of their fields. */
import * as assert from 'uvu/assert';
import type {
  Cluster,
  DisturbedRegistry,
  DisturbedRequests,
  RegistryFault,
  RequestFault,
  RequestRecord,
} from '../../src/index.ts';
import { onBrokers, withClient } from './kafka-rows.ts';
import { onNodes } from './raft-rows.ts';
import {
  PATIENT,
  PLAIN,
  onCluster,
  refuses,
  shownBy,
  waitsUntil,
  warns,
  type Evidence,
  type MethodRows,
} from './rows.ts';

const error = 'NOT_LEADER_OR_FOLLOWER';
const REQUESTS = 'cluster/kafka/faults/request-faults';
const REGISTRY = 'kafka/registry/faults';

/** Shows that a Fetch is hit by a fault with the `matching` selector, but not by one with the `other`. */
function selects(matching: RequestFault, other: RequestFault): Evidence {
  return withClient(async (cluster, client) => {
    await cluster.disturbRequests({ ...other, error });
    assert.is(await client.fetch(0), '0+1');
    await cluster.disturbRequests({ ...matching, error });
    assert.is(await client.fetch(0), error);
  });
}

function warnsOf(selector: RequestFault, expected: string): Evidence {
  return onBrokers((cluster) => warns(() => cluster.disturbRequests({ ...selector, error }), expected));
}

function refusalOf(selector: RequestFault, expected: string, on = onBrokers): Evidence {
  return on(async (cluster) => {
    await refuses(cluster.disturbRequests({ ...selector, error }), expected);
    assert.equal(cluster.disturbances(), []);
  });
}

async function listSubjects({ schemaRegistryUrl }: Cluster): Promise<number> {
  const response = await fetch(`${schemaRegistryUrl}/subjects`);
  await response.text();
  return response.status;
}

const REQUEST_FIELDS: Record<keyof RequestFault, Evidence> = {
  api: selects({ api: 'Fetch' }, { api: 'Produce' }),
  broker: selects({ broker: 1 }, { broker: 2 }),
  topic: selects({ topic: 'orders' }, { topic: 'created-later', partition: 5 }),
  partition: selects({ partition: 0 }, { partition: 1 }),
  offset: selects({ offset: 0 }, { offset: 1 }),
  when: selects({ when: () => true }, { when: () => false }),
  clientId: shownBy(REQUESTS, 'faults select by client', 'clientId'),
  group: shownBy(REQUESTS, 'faults select by client', 'group:'),
  transactionalId: shownBy(REQUESTS, 'faults select by client', 'transactionalId'),
  hold: shownBy(REQUESTS, 'a held request waits', 'hold:'),
  delayMs: shownBy('cluster/kafka/faults/disturbed-clients', 'requests are answered late', 'delayMs'),
  error: shownBy(REQUESTS, 'errors that mean a written batch', 'error:'),
  disconnect: shownBy(REQUESTS, 'a lost response', 'disconnect:'),
  afterEffect: shownBy(REQUESTS, 'a lost response', 'afterEffect'),
  endFetchAt: shownBy(REQUESTS, 'delivery pauses within a batch', 'endFetchAt'),
  durationMs: shownBy(REQUESTS, 'a duration begins with the first hit', 'durationMs'),
  count: withClient(async (cluster, client) => {
    await cluster.disturbRequests({ error, count: 2 });
    for (const expected of [error, error, '0+1']) assert.is(await client.fetch(0), expected);
  }),
};

const REGISTRY_FIELDS: Record<keyof RegistryFault, Evidence> = {
  method: onBrokers(async (cluster) => {
    await cluster.disturbRegistry({ method: 'POST', status: 500 });
    await cluster.disturbRegistry({ method: 'GET', status: 503 });
    assert.is(await listSubjects(cluster), 503);
  }),
  path: shownBy(REGISTRY, 'a fault refuses the requests that it selects', 'path:'),
  status: shownBy(REGISTRY, 'a fault refuses the requests that it selects', 'status:'),
  count: shownBy(REGISTRY, 'a fault refuses the requests that it selects', 'count:'),
  delayMs: shownBy(REGISTRY, 'a refused registration has no effect', 'delayMs'),
  disconnect: shownBy(REGISTRY, 'connections are closed until', 'disconnect:'),
  durationMs: shownBy(REGISTRY, 'connections are closed until', 'durationMs'),
};

export const CLUSTER = {
  disturbRequests: {
    ...REQUEST_FIELDS,
    'refuses a count of 0': refusalOf({ count: 0 }, 'count'),
    'refuses APIs of which none is offered': refusalOf({ api: 'Vote' }, 'do not offer Vote'),
    'refuses an API of a later release': refusalOf(
      { api: 'ShareFetch' },
      'do not offer ShareFetch',
      onCluster({ nodes: 1, brokers: { count: 1, kafkaVersion: '3.6' } }),
    ),
    'warns of an API that is not offered': warnsOf({ api: ['Fetch', 'Vote'] }, 'no Vote request'),
    'refuses an invalid topic name': refusalOf({ topic: 'orders-*' }, '"orders-*" is not a valid name'),
    'warns of a missing partition': warnsOf({ topic: 'orders', partition: 1 }, 'has no partition 1'),
    'refuses without brokers': refusalOf({}, 'needs brokers', onNodes),
  },
  disturbRegistry: {
    ...REGISTRY_FIELDS,
    'refuses a count of 0': onBrokers((cluster) =>
      refuses(cluster.disturbRegistry({ status: 503, count: 0 }), 'count'),
    ),
  },
  disturbances: PLAIN,
  registryDisturbances: PLAIN,
  recordRequests: PLAIN,
} satisfies Partial<MethodRows<Cluster>>;

export const REQUEST_FAULT: MethodRows<DisturbedRequests> = {
  fired: {
    'waits for a hit': withClient(async (cluster, client) => {
      const fault = await cluster.disturbRequests({ error });
      await waitsUntil(fault.fired(PATIENT), () => client.fetch(0));
    }),
  },
  answered: { 'waits for the response': shownBy(REQUESTS, 'a held request waits', '.answered(') },
  end: { 'ends the fault': shownBy(REQUESTS, 'delivery pauses within a batch', '.end(') },
};

export const REGISTRY_FAULT: MethodRows<DisturbedRegistry> = {
  fired: {
    'waits for a hit': onBrokers(async (cluster) => {
      const fault = await cluster.disturbRegistry({ status: 503 });
      await waitsUntil(fault.fired(PATIENT), () => listSubjects(cluster));
    }),
  },
  end: { 'ends the fault': shownBy(REGISTRY, 'connections are closed until', '.end(') },
};

export const RECORDING: MethodRows<RequestRecord> = {
  requests: {
    'warns of an API that is not offered': onBrokers(async (cluster) => {
      const recording = await cluster.recordRequests();
      assert.equal(await recording.requests('Produce'), []);
      await warns(() => recording.requests('Vote'), 'no Vote request');
      await recording.stop();
    }),
  },
  calls: PLAIN,
  stop: PLAIN,
};
