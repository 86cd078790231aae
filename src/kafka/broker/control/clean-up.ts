/** Cleans logs at once, for `cluster.age()` and `topic.compact()`. Every replica does so by itself. */
import type { Broker } from '../broker.ts';
import { mapConcurrently } from '../apis/shared/map-concurrently.ts';
import type { Replica } from '../replication/replica.ts';

const POLL_INTERVAL_MS = 2;
/** Messages that are not committed by then stay, as they would until a later check. */
const MAX_COMMIT_WAIT_MS = 2_000;

/** If `topic` is null, applies retention to all logs. Otherwise compacts that topic, including its newest messages. */
export function cleanUp(broker: Broker, topic: string | null, done: () => void): void {
  const { cleaner, logs, settings, shell } = broker;
  const replicas = [...broker.replicas].filter(
    ({ state, log }) => log.bytes > 0 && (topic ?? state.topic) === state.topic,
  );
  const compact = (replica: Replica, compacted: (result: null) => void): void => {
    const { log, state } = replica;
    const unixMs = shell.unixMs();
    const job = { replica, unixMs, producerExpiryMs: settings.number('producer.id.expiration.ms') };
    if (topic !== null || log.hasAged(unixMs, state)) logs.attempt(replica, () => log.roll());
    // The first pass only marks new tombstones, so removing them takes two passes.
    if (topic === null) cleaner.force({ ...job, ignoresRatio: false, done: () => undefined });
    cleaner.force({ ...job, ignoresRatio: topic !== null, done: () => compacted(null) });
  };
  whenCommitted(broker, replicas, () => {
    logs.expire(broker.replicas);
    if (topic === null && !settings.flag('log.cleaner.enable')) {
      done();
      return;
    }
    const compactable = replicas.filter(
      ({ log, state, isWhole }) => !log.isClosed && isWhole && state.compaction !== null,
    );
    mapConcurrently(compactable, compact, done);
  });
}

function whenCommitted(broker: Broker, replicas: readonly Replica[], done: () => void): void {
  const { deadlines, options, shell } = broker;
  const ends = replicas.map(({ log }) => log.endOffset);
  const isBehind = ({ state, highWatermark }: Replica, index: number): boolean =>
    state.leader !== 0 && state.isr.includes(options.id) && highWatermark < (ends[index] ?? 0);
  const deadline = shell.now() + MAX_COMMIT_WAIT_MS;
  const scheduleCheck = (): void => {
    deadlines.add(
      shell.now() + POLL_INTERVAL_MS,
      replicas.some(isBehind) && shell.now() < deadline ? scheduleCheck : done,
    );
  };
  // The periodic check sends the high watermark to idle followers.
  broker.checkSoon();
  scheduleCheck();
}
