/** A stopped cluster's data folder, written by the shipped storage from a short description of each node. */
import { packConfiguration } from '../../../src/consensus/raft/configuration.ts';
import { packPayloads, type EntryRun } from '../../../src/consensus/raft/entries.ts';
import type { Configuration, Member } from '../../../src/consensus/raft/messages.ts';
import { sealRules } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { makeNodeFolder, writeClusterFile } from '../../../src/consensus/storage/data-folder.ts';
import { readDiskFile, type Disk } from '../../../src/consensus/storage/disk.ts';
import { createLogFiles, openLogFiles } from '../../../src/consensus/storage/log-files.ts';
import { scanLogFiles } from '../../../src/consensus/storage/log-scan.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { saveContent } from '../../../src/offline/copy-snapshot.ts';
import { contentOf, openCluster, readStoredNode, type StoredCluster } from '../../../src/offline/stored-cluster.ts';
import { startingState, type OwnMachine } from '../../../src/offline/stored-state.ts';
import { changesDisk, FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import { allSurvives, nothingSurvives, type Survival } from '../../../src/simulation/disk/survival.ts';
import { NEWEST_RULES } from '../../../src/base/versions/rules.ts';
import { defineText, entriesOf, textOf } from '../../consensus/node/driven-store.ts';

export interface NodeFiles {
  /**
   * `+` opens the session, a letter is a command, and `!` needs a newer program. A digit begins that term, and `[12]`
   * makes nodes 1 and 2 the voters.
   */
  readonly log: string;
  /** The entries that its snapshot covers, in the same form. */
  readonly snapshot?: string;
  /** The snapshot was made by changed code, which adds this to each letter. */
  readonly suffix?: string;
  /** Replaces the content of the snapshot, under valid checksums. */
  readonly content?: string;
  readonly term?: number;
  readonly incarnation?: string;
  readonly clusterId?: string;
  /** The configuration that it began with, if it does not know the cluster's first one. */
  readonly bootstrap?: Configuration;
}

/** A string is the log alone, and null a wiped node. */
type Node = NodeFiles | string | null;

const NAME = 'text (typed)';
const LOG_OPTIONS = { segmentBytes: 1 << 13 };
const member = (id: number): Member => ({ id, incarnation: `first-${id}` });
const votersOf = (ids: readonly number[]): Configuration => ({ voters: ids.map(member), learners: [] });

export const ownMachine = (suffix = ''): OwnMachine => ({ name: NAME, machine: hostUserMachine(defineText(suffix)()) });

function runsOf(log: string): EntryRun[] {
  const runs: EntryRun[] = [];
  let term = 1;
  for (const [token, ids] of log.matchAll(/\[(\d+)]|./g)) {
    const position = { firstIndex: runs.length + 1, term };
    if (ids !== undefined) runs.push({ ...position, ...packConfiguration(votersOf(Array.from(ids, Number))) });
    else if (/\d/.test(token)) term = Number(token);
    else runs.push({ ...position, ...packPayloads(token === '!' ? [sealRules(NEWEST_RULES + 1)] : entriesOf(token)) });
  }
  return runs;
}

export function writeCluster(
  disk: Disk,
  dataDir: string,
  nodes: readonly Node[],
  stateMachine: string | null = NAME,
): void {
  const ids = nodes.map((_, position) => position + 1);
  const file = {
    clusterId: 'old',
    stateMachine,
    bootstrap: votersOf(ids),
    nodes: ids,
    lastNodeId: ids.length,
    rules: 0,
  };
  writeClusterFile(disk, dataDir, file);
  for (const [position, node] of nodes.entries())
    if (node !== null)
      writeNode({ disk, dataDir, file }, position + 1, typeof node === 'string' ? { log: node } : node);
}

/** Each entry gets a record of its own. */
function writeNode({ disk, dataDir, file }: StoredCluster, id: number, node: NodeFiles): void {
  const { clusterId = file.clusterId, incarnation = member(id).incarnation, bootstrap = file.bootstrap } = node;
  const identity = { clusterId, member: { id, incarnation } };
  makeNodeFolder(disk, dataDir, identity, (folder) => {
    const options = { disk, folder, identity, durability: 'fsync', ...LOG_OPTIONS } as const;
    createLogFiles(options);
    const { storage } = openLogFiles(options, { index: 0, term: 0, configuration: bootstrap });
    for (const run of runsOf(node.log))
      storage.persist({
        sequence: run.firstIndex,
        term: node.term ?? run.term,
        vote: member(1),
        snapshot: null,
        truncateFrom: null,
        entries: [run],
      });
    storage.close();
    if (node.snapshot === undefined) return;
    const state = createReplicatedState(ownMachine(node.suffix).machine, bootstrap);
    state.applyRuns(runsOf(node.snapshot));
    const captured = state.capture();
    const content = node.content === undefined ? captured.serialize() : [Buffer.from(node.content)];
    saveContent(disk, folder, { identity, description: captured.description }, content);
  });
}

export function folderOf(nodes: readonly Node[], stateMachine?: string | null): DataFolder {
  const disk = new FaultyDisk();
  disk.makeFolder('/data');
  writeCluster(disk, '/data', nodes, stateMachine);
  disk.crash(allSurvives);
  return new DataFolder(disk);
}

const onlyLastSurvives: Survival = (position, count) => position === count - 1;

/** The folder `/data` of a simulated disk. */
export class DataFolder {
  readonly disk: FaultyDisk;

  constructor(disk: FaultyDisk) {
    this.disk = disk;
  }

  get cluster(): StoredCluster {
    return { ...openCluster(this.disk, '/data'), logOptions: LOG_OPTIONS };
  }

  /** What the node would start with. */
  node(id: number) {
    const stored = must(readStoredNode(this.cluster, id), 'a node with files');
    const state = startingState(this.cluster, stored.snapshot, ownMachine().machine);
    state.applyRuns(contentOf(stored).entries);
    return { ...stored, text: textOf(state), last: state.capture().description };
  }

  damageEntries(id: number, ...indexes: number[]): this {
    for (const item of Array.from(scanLogFiles(this.disk, `/data/node-${id}`)))
      if (item.kind === 'record' && indexes.includes(item.record.after.index + 1))
        this.disk.flipBit(item.file, 8 * (item.offset + 8));
    return this;
  }

  /** Damages the node's file whose name has this beginning, at the first occurrence of `text`. */
  damageFile(id: number, beginning: string, text = ''): this {
    const name = this.disk.list(`/data/node-${id}`).find((each) => each.startsWith(beginning));
    const path = `/data/node-${id}/${name}`;
    this.disk.flipBit(path, 8 * Buffer.from(readDiskFile(this.disk, path)).indexOf(text));
    return this;
  }

  /** From now on, a change ends the tool with `DiskCrash`. */
  readOnly(): this {
    this.disk.interfere = (call) => (changesDisk(call) ? 'crash' : null);
    return this;
  }

  failReadsOf(id: number): this {
    this.disk.interfere = ({ operation, path }) =>
      operation === 'read' && path.includes(`/node-${id}/`) ? 'fail' : null;
    return this;
  }

  /** Yields what a power failure could leave of the folder, at each change that the tool makes. */
  *interruptionsOf(tool: (cluster: StoredCluster) => unknown): Generator<DataFolder> {
    const moments: FaultyDisk[] = [];
    this.disk.interfere = (call) => {
      if (changesDisk(call)) moments.push(this.disk.copy());
      return null;
    };
    tool(this.cluster);
    this.disk.crash(nothingSurvives);
    for (const moment of moments) {
      for (const survival of [nothingSurvives, onlyLastSurvives, allSurvives]) {
        const disk = moment.copy();
        disk.crash(survival);
        yield new DataFolder(disk);
      }
    }
  }
}
