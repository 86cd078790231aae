/** A start and a backup read a model of etcd, whose log changes after each of their reads. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createReplicatedState } from '../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../src/consensus/state-machine/user-machine.ts';
import { must } from '../../src/base/errors/assert.ts';
import { toClusterError } from '../../src/base/errors/errors.ts';
import { EtcdLog } from '../../src/etcd/log/etcd-log.ts';
import type { EtcdLogInput } from '../../src/etcd/log/inputs.ts';
import { put, unconditional, type KvOperation, type Txn } from '../../src/etcd/log/kv.ts';
import * as layout from '../../src/etcd/log/layout.ts';
import { CompactedRevision } from '../../src/etcd/migration/etcd-keys.ts';
import { readStateInEtcd } from '../../src/etcd/migration/state-in-etcd.ts';
import { EtcdModel } from './detectors/etcd/etcd-model.ts';
import { packTexts } from './detectors/etcd/store-double.ts';
import createCounter from '../support/machines/counter-machine.ts';

const test = suite('readers of a log in etcd');
const CHUNKS = 4;
/** More than the first read takes. */
const BATCHES = 20;
const MAX_READS = 100;

/** Has a snapshot, and entries after it. */
class Service {
  readonly etcd = new EtcdModel(() => undefined);
  readonly #state = createReplicatedState(hostUserMachine(createCounter()), layout.noMembers);
  #reads = 0;
  readonly #afterRead: (service: Service) => void;

  constructor(afterRead: (service: Service) => void) {
    this.#afterRead = afterRead;
    this.#append();
    this.replaceSnapshot();
  }

  read(txn: Txn): ReturnType<EtcdModel['perform']> {
    assert.ok((this.#reads += 1) < MAX_READS, 'the reader never finishes');
    const result = this.etcd.perform(txn, false);
    this.#afterRead(this);
    return result;
  }

  replaceSnapshot(): void {
    const content = Buffer.concat([...this.#state.capture().serialize()]);
    const index = this.#state.appliedIndex;
    const record = { index, term: 1, name: `other.${index}`, chunks: CHUNKS, bytes: content.length };
    const size = Math.ceil(content.length / CHUNKS);
    for (let chunk = 0; chunk < CHUNKS; chunk += 1)
      this.write(put(layout.chunkKey(record, chunk), content.subarray(chunk * size, (chunk + 1) * size)));
    this.write(
      put(layout.keys.snapshot, layout.encodeSnapshotRecord(record)),
      { kind: 'delete', key: layout.chunksFrom(0), to: layout.chunksFrom(index) },
      { kind: 'delete', key: layout.logKey(0), to: layout.logKey(index + 1) },
    );
    this.#append();
  }

  compact(): void {
    this.write(put('other', Uint8Array.of(1)));
    this.etcd.compact(this.etcd.revision);
  }

  write(...operations: KvOperation[]): void {
    this.etcd.perform(unconditional(...operations), false);
  }

  #append(): void {
    for (let count = 0; count < BATCHES; count += 1) {
      const index = this.#state.appliedIndex + 1;
      const names = { batch: `b${index}`, previous: `b${index - 1}`, writer: 'other' };
      const batch = { ...packTexts(['entry']), ...names, firstIndex: index, term: 1, changesRules: false };
      const head = must(layout.encodeHead(layout.headAfter(batch)), 'a batch has entries');
      this.write(put(layout.logKey(index), layout.encodeBatch(batch)), put(layout.keys.head, head));
      this.#state.applyRuns([batch]);
    }
  }
}

/** Resolves with the end of the log that it has read. */
function start(service: Service): Promise<number> {
  const config = { writer: 'w', prefix: '/', controllerTimeoutMs: 1_000, trailingEntries: 0 };
  const log = new EtcdLog(config, { random: () => 0.5, unixMs: () => 0 });
  const inputs: EtcdLogInput[] = [{ kind: 'store', message: { kind: 'pull', bytes: 1_000_000, appliedIndex: 0 } }];
  for (const input of inputs) {
    for (const effect of log.step(input, 0)) {
      if (effect.kind === 'watch') return Promise.resolve(log.status().head.index);
      if (effect.kind === 'end') return Promise.reject(toClusterError(effect.error));
      if (effect.kind === 'request') {
        const { id } = effect;
        const result = service.read(effect.txn);
        inputs.push('kind' in result ? { kind: 'failed', id, failure: result } : { kind: 'answered', id, result });
      } else if (effect.kind === 'toStore' && effect.message.kind === 'snapshotWrite' && effect.message.write.done) {
        const { index } = effect.message.write.snapshot;
        inputs.push({ kind: 'store', message: { kind: 'snapshotRestored', index, ok: true } });
      }
    }
  }
  throw new Error('The start waits for nothing.');
}

async function backUp(service: Service): Promise<number> {
  const txn = (request: Txn) => {
    const result = service.read(request);
    return 'kind' in result ? Promise.reject(new CompactedRevision()) : Promise.resolve(result);
  };
  const { state } = await readStateInEtcd({ prefix: '/', txn }, { create: () => hostUserMachine(createCounter()) });
  return state.appliedIndex;
}

for (const [name, read] of Object.entries({ 'a start': start, 'a backup': backUp })) {
  test(`${name} finishes the snapshot that it began, and the entries after it`, async () => {
    assert.is(await read(new Service((service) => service.replaceSnapshot())), 2 * BATCHES);
  });

  test(`${name} outlasts compactions as long as its snapshot stays`, async () => {
    assert.is(await read(new Service((service) => service.compact())), 2 * BATCHES);
  });

  test(`${name} begins again if a compaction overtakes it, and finally fails with that reason`, async () => {
    const overtaking = (times: number): Service =>
      new Service((service) => {
        if ((times -= 1) < 0) return;
        service.replaceSnapshot();
        service.compact();
      });
    assert.is(await read(overtaking(1)), 3 * BATCHES);
    await rejects(read(overtaking(Infinity)), { code: 'Compacted', message: /compacted its history.*intact/ });
  });

  test(`${name} reports a missing chunk or entry as damage`, async () => {
    for (const key of [layout.chunkKey({ index: BATCHES, name: `other.${BATCHES}` }, 2), layout.logKey(BATCHES + 5)]) {
      const service = new Service(() => undefined);
      service.write({ kind: 'delete', key });
      await rejects(async () => read(service), { code: 'CorruptLog', message: /is missing/ });
    }
  });
}

test.run();
