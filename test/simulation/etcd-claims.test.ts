/** When a process takes over the claim of an upload, and when it gives up its own. In virtual time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { put, unconditional, type KvOperation } from '../../src/etcd/log/kv.js';
import { decodeUploadClaim, encodeHashes, encodeUploadClaim, hashesKey, keys } from '../../src/etcd/log/layout.js';
import { createRandom } from '../../src/random/random.js';
import { EtcdModel } from './detectors/etcd/etcd-model.js';
import { writerOf } from './detectors/etcd/log-process.js';
import { ReplicaProcess } from './detectors/etcd/replica-process.js';
import { VirtualTime } from './detectors/etcd/virtual-time.js';

const test = suite('claims of uploads');
const FAULTS = { delayMs: 2, watchDelayMs: 2, slowRate: 0, lossRate: 0, watchCutRate: 0, watchLossRate: 0 };

class Prefix {
  readonly time = new VirtualTime(createRandom(1));
  readonly etcd = new EtcdModel(() => this.#processes.forEach(({ connection }) => connection.pump()));
  readonly #processes: ReplicaProcess[] = [];

  get claimName(): string | undefined {
    return this.etcd.read(keys.upload).map(decodeUploadClaim)[0]?.name;
  }

  async start(): Promise<ReplicaProcess> {
    const process = new ReplicaProcess({
      writer: writerOf(this.#processes.length + 1),
      time: this.time,
      etcd: this.etcd,
      faults: { ...FAULTS, slipRate: 0, isDown: false },
      snapshotEntries: Infinity,
      trailingEntries: 0,
      checksResults: true,
      acknowledged: () => undefined,
      ended: ({ message }) => assert.unreachable(message),
    });
    this.#processes.push(process);
    await this.wait(100);
    return process;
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
  prefix.write(put(hashesKey(2), encodeHashes([[2, 0]])));
  await prefix.wait(200);
  assert.equal(
    prefix.etcd.read(keys.snapshot, '~').map(({ key }) => key),
    [],
  );
});

test.run();
