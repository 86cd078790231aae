/** Makes, fills and deletes the folders of nodes. It waits for their disks, so it runs in a `folder-work` thread. */
import type { Configuration, Member } from '../raft/messages.ts';
import { adoptNewestSnapshot } from './adopt-snapshot.ts';
import { corruptLog } from './corrupt-log.ts';
import { makeNodeFolder, nodeFolder, readIdentity, removeNodeFolder } from './data-folder.ts';
import type { Disk } from './disk.ts';
import { createLogFiles, type LogFilesOptions } from './log-files.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { randomUuid } from '../../base/random/random-uuid.ts';

/** What a node needs before it starts. */
export interface NodeRequest {
  readonly id: number;
  /** The node becomes a new member with an empty log. So does a node that has no log. */
  readonly isBlank: boolean;
  /** The old files are kept unless `needed` of the `stopped` voters still have theirs. */
  readonly wipe?: { readonly needed: number; readonly stopped: readonly Member[] };
  /** The nodes whose newest snapshot it may adopt. */
  readonly sources?: readonly number[];
  readonly isDiverged?: boolean;
}

export interface ClusterPlace extends Pick<LogFilesOptions, 'durability'> {
  readonly dataDir: string;
  readonly clusterId: string;
  readonly bootstrap: Configuration;
}

export interface FolderRequest extends NodeRequest {
  /** The incarnation that the folder had when it was last read, or that a new cluster gives it. */
  readonly incarnation: string | undefined;
}

export class NodeFolders {
  readonly #disk: Disk;
  readonly #place: ClusterPlace;
  readonly #warn: (cause: string, message: string) => void;

  constructor(disk: Disk, place: ClusterPlace, warn: (cause: string, message: string) => void) {
    this.#disk = disk;
    this.#place = place;
    this.#warn = warn;
  }

  /** Returns the identity with which the node starts. Throws `CorruptLog` and `StorageFailed`. */
  prepare({ id, incarnation, isBlank, wipe, sources = [], isDiverged }: FolderRequest): Member {
    const disk = this.#disk;
    const { dataDir, clusterId, bootstrap } = this.#place;
    const folder = nodeFolder(dataDir, id);
    if (wipe !== undefined && !this.#othersKeepState(wipe)) this.#setAside(id);
    const member = isBlank ? this.#make(id, incarnation) : (this.#readMember(id, incarnation) ?? this.#make(id));
    const others = sources.map((other) => ({ disk, folder: nodeFolder(dataDir, other) }));
    const identity = { clusterId, member };
    if (others.length > 0) adoptNewestSnapshot({ disk, folder, identity, isDiverged }, others, bootstrap);
    return member;
  }

  remove(id: number): void {
    removeNodeFolder(this.#disk, this.#place.dataDir, id);
  }

  /** Deletes what a stop has left of a removed node. Throws `CorruptLog` for a folder of another cluster. */
  removeLeftover(id: number): void {
    readIdentity(this.#disk, this.#place.dataDir, this.#place.clusterId, id);
    this.remove(id);
  }

  /** Undefined if the node was wiped. `known`: the incarnation that it must have, if any. */
  #readMember(id: number, known: string | undefined): Member | undefined {
    const { dataDir, clusterId } = this.#place;
    const member = readIdentity(this.#disk, dataDir, clusterId, id)?.member;
    if (member === undefined || member.incarnation === (known ?? member.incarnation)) return member;
    // The node may still be a voter, and there is no longer any record of what it acknowledged.
    throw corruptLog(nodeFolder(dataDir, id), 0, 'the folder is an older copy, from before the node was wiped');
  }

  #make(id: number, incarnation: string = randomUuid()): Member {
    const member = { id, incarnation };
    const disk = this.#disk;
    const { dataDir, clusterId, durability } = this.#place;
    const identity = { clusterId, member };
    makeNodeFolder(disk, dataDir, identity, (folder) => createLogFiles({ disk, folder, identity, durability }));
    return member;
  }

  /** Every committed entry is in the log of at least one node of each majority. */
  #othersKeepState({ needed, stopped }: NonNullable<NodeRequest['wipe']>): boolean {
    return needed <= 0 || stopped.filter((member) => this.#hasFolder(member)).length >= needed;
  }

  #hasFolder({ id, incarnation }: Member): boolean {
    try {
      return this.#readMember(id, incarnation) !== undefined;
    } catch (error) {
      if (error instanceof ClusterError) return false;
      throw error;
    }
  }

  /** Never replaces the folder of an earlier wipe. */
  #setAside(id: number): void {
    const disk = this.#disk;
    const { dataDir } = this.#place;
    const folder = nodeFolder(dataDir, id);
    if (disk.list(folder).length === 0) return;
    let kept = `${folder}.wiped`;
    for (let number = 1; disk.list(kept).length > 0; number += 1) kept = `${folder}.wiped.${number}`;
    disk.rename(folder, kept);
    disk.syncFolder(dataDir);
    this.#warn(
      kept,
      `Node ${id} may have had the last copy of some writes, so the wipe kept its files as ${kept}. ` +
        `To undo the wipe, stop the cluster and put that folder in the place of ${folder}.`,
    );
  }
}
