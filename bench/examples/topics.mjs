// A load on the metadata store: conclave bench ./topics.mjs --clients 1,256
export async function setup({ store }) {
  for (const id of [1, 2, 3]) await store.registerBroker({ id, addr: `broker-${id}:9092` });
  await store.createTopic('orders', { partitions: 12, replicationFactor: 3 });
}

export function operation({ store }, sequence) {
  return store.updateTopic('orders', { config: { retentionMs: 60_000 + sequence } });
}
