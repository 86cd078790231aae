/**
 * Keeps every entry of the log that etcd has now, through deletions of the prefix and restores, and checks the keys
 * against them after each write.
 */
import type { KeyChange } from '../../../../src/etcd/log/kv.ts';
import { decodeBatch, decodeSnapshotRecord, decodeUploadClaim, keys } from '../../../../src/etcd/log/layout.ts';
import { demand } from '../finding.ts';
import type { EtcdModel } from './etcd-model.ts';
import { unpackTexts } from './store-double.ts';

/** A digest of all entries so far, which stands for a state. */
export function nextState(state: string, text: string): string {
  let hash = 0;
  for (const character of state + text) hash = (Math.imul(hash, 31) + character.charCodeAt(0)) | 0;
  return String(hash);
}

export function contentOf(state: string): Buffer {
  return Buffer.from(state.padEnd(100));
}

export class SnapshotWitness {
  /** By log index, from 1 on. */
  entries: { readonly text: string; readonly term: number; readonly state: string }[] = [];
  published = 0;
  takeovers = 0;

  stateAt(index: number): string {
    return this.entries[index - 1]?.state ?? '';
  }

  written(etcd: EtcdModel, changes: readonly KeyChange[]): void {
    const record = decodeSnapshotRecord(etcd.read(keys.snapshot));
    const [claim = null] = etcd.read(keys.upload).map(decodeUploadClaim);
    const isPublished = changes.some(({ key, value }) => key === keys.snapshot && value !== null);
    for (const change of changes) this.#note(change, isPublished);
    if (claim?.chunks === 0 && changes.some(({ key }) => key === keys.upload))
      demand(claim.index > (record?.index ?? 0), 'a state is uploaded once', () => `${claim.index} is saved already`);
    const chunks = etcd.read(keys.chunks, 'snapshots0').map(({ key, value }) => ({ name: key.split('/')[2], value }));
    const stray = chunks.find(({ name = '' }) => ![record?.name, claim?.name].includes(name));
    demand(
      stray === undefined,
      'two snapshots at most',
      () => `a chunk of ${stray?.name} is neither published nor claimed`,
    );
    if (record === null) return;
    const { index, term, name } = record;
    const content = Buffer.concat(chunks.filter((chunk) => chunk.name === name).map(({ value }) => value));
    const isRight = content.equals(contentOf(this.stateAt(index))) && term === this.entries[index - 1]?.term;
    demand(isRight, 'a snapshot is whole, and of this log', () => `${name} at ${index} has "${content.toString()}"`);
  }

  #note({ key, value }: KeyChange, isPublished: boolean): void {
    if (value === null) {
      if (key === keys.head) this.entries = [];
      else if (key === keys.upload && !isPublished) this.takeovers += 1;
    } else if (key.startsWith(keys.log)) this.#append(decodeBatch({ key, value }));
    else if (key === keys.snapshot) this.published += 1;
    else if (key === keys.upload || key.startsWith(keys.hashes))
      demand(this.entries.length > 0, 'a deleted prefix stays empty', () => `${key} was written`);
  }

  #append(batch: ReturnType<typeof decodeBatch>): void {
    for (const text of unpackTexts(batch))
      this.entries.push({ text, term: batch.term, state: nextState(this.stateAt(this.entries.length), text) });
  }
}
