/**
 * Storage for the nodes of a cluster without a `dataDir`: log, term, vote and snapshots, in memory owned by the host. A
 * killed node finds its data again, as on a disk. The data ends with the cluster.
 */
import { newClusterId } from '../../consensus/storage/cluster-id.ts';
import { must } from '../../base/errors/assert.ts';
import type { Configuration, Member } from '../../consensus/raft/messages.ts';
import { adoptNewestSnapshot, type SnapshotFolder } from '../../consensus/storage/adopt-snapshot.ts';
import { createFilesInMemory, diskOf, releaseFilesInMemory } from '../../consensus/storage/node-memory.ts';
import type { NodeFiles } from '../../consensus/storage/storage.ts';
import type { NodeRequest } from '../../consensus/storage/node-folders.ts';
import type { ClusterStorage } from './cluster-storage.ts';
import { randomUuid } from '../../base/random/random-uuid.ts';

export class ClusterMemory implements ClusterStorage {
  readonly isNew = true;
  readonly lock = null;
  readonly lost = new Promise<never>(() => undefined);
  readonly clusterId = newClusterId();
  readonly bootstrap: Configuration;
  readonly nodes: readonly number[];
  readonly lastNodeId: number;
  readonly #files = new Map<number, NodeFiles>();
  readonly #adoptsSnapshots: boolean;

  /** `adoptsSnapshots`: as in a data folder, a starting node takes the newest snapshot of the others. */
  constructor(nodes: number, adoptsSnapshots: boolean) {
    this.#adoptsSnapshots = adoptsSnapshots;
    this.nodes = Array.from({ length: nodes }, (_, position) => position + 1);
    this.lastNodeId = nodes;
    this.bootstrap = { voters: this.nodes.map((id) => this.#makeBlank(id)), learners: [] };
  }

  open(): Promise<ReadonlyMap<number, Member>> {
    return Promise.resolve(new Map(this.bootstrap.voters.map((member) => [member.id, member])));
  }

  prepare(_: unknown, request: NodeRequest): Promise<Member> {
    return new Promise((resolve) => {
      const { id, isBlank } = request;
      const member = (isBlank ? undefined : this.#files.get(id)?.identity.member) ?? this.#makeBlank(id);
      if (this.#adoptsSnapshots) this.#adoptSnapshot(this.filesOf(member), request);
      resolve(member);
    });
  }

  removeNode(_: unknown, id: number): Promise<void> {
    this.#release(id);
    return Promise.resolve();
  }

  filesOf({ id }: Member): NodeFiles {
    return must(this.#files.get(id), 'the files of a new node');
  }

  close(): void {
    for (const id of [...this.#files.keys()]) this.#release(id);
  }

  #adoptSnapshot(own: NodeFiles, { id, sources = [], isDiverged }: NodeRequest): void {
    const placeOf = (files: NodeFiles): SnapshotFolder => ({ disk: diskOf(files, 'snapshots'), folder: files.folder });
    const others = sources.flatMap((other) => (other === id ? [] : (this.#files.get(other) ?? []))).map(placeOf);
    adoptNewestSnapshot({ ...placeOf(own), identity: own.identity, isDiverged }, others, this.bootstrap);
  }

  #makeBlank(id: number): Member {
    this.#release(id);
    const member = { id, incarnation: randomUuid() };
    this.#files.set(id, createFilesInMemory({ clusterId: this.clusterId, member }));
    return member;
  }

  #release(id: number): void {
    const files = this.#files.get(id);
    this.#files.delete(id);
    if (files !== undefined) releaseFilesInMemory(files);
  }
}
