/** When a process takes over the claim of an upload, and when it must not upload its state. In virtual time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { put, unconditional, type KvOperation } from '../../src/etcd/log/kv.ts';
import { decodeUploadClaim, encodeHashes, encodeUploadClaim, hashesKey, keys } from '../../src/etcd/log/layout.ts';
import { createRandom } from '../../src/base/random/random.ts';
import { EtcdModel } from './detectors/etcd/etcd-model.ts';
import { writerOf } from './detectors/etcd/log-process.ts';
import { ReplicaProcess } from './detectors/etcd/replica-process.ts';
import { VirtualTime } from './detectors/etcd/virtual-time.ts';

const test = suite('claims of uploads');
const FAULTS = { delayMs: 2, watchDelayMs: 2, slowRate: 0, lossRate: 0, watchCutRate: 0, watchLossRate: 0 };

class Prefix {
  readonly time = new VirtualTime(createRandom(1));
  readonly etcd = new EtcdModel(() => this.#processes.forEach(({ connection }) => connection.pump()));
  readonly #processes: ReplicaProcess[] = [];

  get claimName(): string | undefined {
    return this.etcd.read(keys.upload).map(decodeUploadClaim)[0]?.name;
  }

  async start(ended = (message: string): unknown => assert.unreachable(message)): Promise<ReplicaProcess> {
    const process = new ReplicaProcess({
      writer: writerOf(this.#processes.length + 1),
      time: this.time,
      etcd: this.etcd,
      faults: { ...FAULTS, slipRate: 0, isDown: false },
      snapshotEntries: Infinity,
      trailingEntries: 0,
      checksResults: true,
      acknowledged: () => undefined,
      ended: ({ message }) => ended(message),
    });
    this.#processes.push(process);
    await this.wait(100);
    return process;
  }

  /** Resolves once the process has its new term, but before it takes its snapshot. */
  async takeOver(process: ReplicaProcess): Promise<void> {
    process.takeOver();
    await this.until(() => process.log.takeover === 'done', 'the takeover');
    await this.wait(10);
  }

  async save(process: ReplicaProcess): Promise<void> {
    process.takeSnapshot();
    await this.until(() => process.log.status().snapshotIndex === process.appliedIndex, 'the snapshot');
  }

  write(operation: KvOperation): void {
    this.etcd.perform(unconditional(operation), false);
  }

  claim(name: string, chunks: number): void {
    this.write(put(keys.upload, encodeUploadClaim({ index: 900, name, chunks })));
  }

  /** The store's calls continue in microtasks. */
  async wait(forMs: number): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    this.time.runUntil(this.time.now + forMs);
  }

  async until(isDone: () => boolean, what: string): Promise<void> {
    const untilMs = this.time.now + 10_000;
    while (!isDone() && this.time.now < untilMs) await this.wait(1);
    assert.ok(isDone(), what);
  }
}

test('a claim stays while it advances, and is taken over 3 s after its last chunk', async () => {
  const prefix = new Prefix();
  const process = await prefix.start();
  process.takeSnapshot();
  for (let chunks = 0; chunks < 5; chunks += 1) {
    prefix.claim('slow.1', chunks);
    await prefix.wait(2_900);
    assert.is(prefix.claimName, 'slow.1');
  }
  await prefix.wait(500);
  assert.is(process.log.status().snapshotIndex, process.appliedIndex);
});

test('after a takeover, the next claim may stall for twice as long', async () => {
  const prefix = new Prefix();
  const process = await prefix.start();
  prefix.claim('slow.1', 0);
  process.takeSnapshot();
  await prefix.until(() => prefix.claimName === undefined, 'a takeover');
  prefix.claim('slow.2', 0);
  await prefix.wait(5_900);
  assert.is(prefix.claimName, 'slow.2');
  await prefix.wait(500);
  assert.is(process.log.status().snapshotIndex, process.appliedIndex);
});

test('a process that diverges during its upload publishes nothing, and removes its chunks', async () => {
  const prefix = new Prefix();
  const writer = await prefix.start();
  const diverging = await prefix.start();
  writer.write();
  await prefix.until(() => diverging.appliedIndex === 2, 'the write');
  writer.kill();
  diverging.takeSnapshot();
  await prefix.until(() => prefix.etcd.read(keys.chunks, 'snapshots0').length > 0, 'a chunk');
  prefix.write(put(hashesKey(3), encodeHashes([[3, 0]])));
  diverging.write();
  await prefix.wait(200);
  assert.equal(
    prefix.etcd.read(keys.snapshot, '~').map(({ key }) => key),
    [],
  );
});

/** One process has another state without knowing it, and is cut off while the other takes over. */
async function forceDuringPause() {
  const ends: string[] = [];
  const prefix = new Prefix();
  const forcing = await prefix.start();
  const paused = await prefix.start((message) => ends.push(message));
  paused.state = 'other';
  const { connection } = paused;
  const request = connection.request.bind(connection);
  const pump = connection.pump.bind(connection);
  const held: Parameters<typeof request>[] = [];
  connection.request = (...sent) => void held.push(sent);
  connection.pump = () => undefined;
  await prefix.takeOver(forcing);
  /** Its requests arrive before its watch continues. */
  const wake = async (): Promise<void> => {
    await prefix.wait(10);
    connection.request = request;
    for (const sent of held) request(...sent);
    await prefix.wait(10);
    connection.pump = pump;
    pump();
    await prefix.wait(5_000);
  };
  return { prefix, forcing, paused, wake, ends };
}

for (const moment of ['before', 'after']) {
  test(`a process that wakes ${moment} a forced snapshot is saved ends, and neither appends nor uploads`, async () => {
    const { prefix, forcing, paused, wake, ends } = await forceDuringPause();
    const { appliedIndex } = forcing;
    if (moment === 'after') await prefix.save(forcing);
    paused.write();
    paused.takeSnapshot();
    await wake();
    await prefix.save(forcing);
    assert.is((await prefix.start()).state, forcing.state);
    assert.is(forcing.appliedIndex, appliedIndex);
    assert.match(ends.join(), /takeSnapshot\(\{ force: true \}\).*Restart this process/);
  });
}

test('a process that joins again during a force ends', async () => {
  const { paused, wake, ends } = await forceDuringPause();
  paused.connection.cutWatch();
  await wake();
  assert.is(ends.length, 1);
});

test('a process that joins again after a forced snapshot loads it', async () => {
  const { prefix, forcing, paused, wake, ends } = await forceDuringPause();
  await prefix.save(forcing);
  paused.connection.cutWatch();
  await wake();
  assert.equal([paused.state, ends], [forcing.state, []]);
});

for (const first of ['forcing', 'started'] as const) {
  test(`if a process starts during a force and the ${first} one saves first, the other ends`, async () => {
    const prefix = new Prefix();
    const forcing = await prefix.start(() => undefined);
    await prefix.takeOver(forcing);
    const both = { forcing, started: await prefix.start(() => undefined) };
    await prefix.save(both[first]);
    await prefix.wait(100);
    assert.equal([both.forcing.isGone, both.started.isGone], [first === 'started', first === 'forcing']);
  });
}

test('a force that was killed before its snapshot ends no later process', async () => {
  const prefix = new Prefix();
  const forcing = await prefix.start();
  await prefix.takeOver(forcing);
  forcing.kill();
  const one = await prefix.start();
  const other = await prefix.start();
  await prefix.save(one);
  await prefix.wait(100);
  assert.is(other.log.status().snapshotIndex, one.appliedIndex);
});

test.run();
