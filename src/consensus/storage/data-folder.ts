/**
 * The files of a `dataDir` beside the logs. `cluster.json` identifies the cluster and its nodes, and `identity.json` in
 * each node's folder identifies the owner of that folder. They are written in an order that leaves no doubt after a
 * crash: without `cluster.json`, no node has ever voted; with it, a node without `identity.json` was wiped.
 */
import { randomUUID } from 'node:crypto';
import { newClusterId } from './cluster-id.ts';
import type { Configuration } from '../raft/messages.ts';
import { isConfiguration, isIndexOrTerm } from '../raft/well-formed.ts';
import { RULES_WITH_TIMES } from '../../base/versions/envelope-rules.ts';
import { demandKnownRules, NEWEST_RULES } from '../../base/versions/rules.ts';
import { corruptLog } from './corrupt-log.ts';
import type { Disk } from './disk.ts';
import { readJsonFile, writeJsonFile } from './json-file.ts';
import { scanLogFiles } from './log-scan.ts';
import { segmentNumbers } from './log-segment.ts';
import { numberOldFolders, OLD } from './old-folders.ts';
import type { StorageIdentity } from './storage.ts';
import { removeMarkBeside } from './synced-mark.ts';

const CLUSTER_FILE = 'cluster.json';
const IDENTITY_FILE = 'identity.json';
/**
 * The format of a `cluster.json` whose log may hold newer rules than the first version. Programs that know no versions
 * of rules would skip such entries, so they refuse this format.
 */
const FORMAT_WITH_RULES = 2;
const CLUSTER_FORMATS = [1, FORMAT_WITH_RULES];
/** The suffix of a folder that will replace the node's. */
const NEW = '.new';

/** Content of `cluster.json`. */
export interface ClusterFile {
  readonly clusterId: string;
  /** The name that the user's state machine gives itself. Null: the metadata state machine. */
  readonly stateMachine: string | null;
  /** The configuration in force before the first entry. */
  readonly bootstrap: Configuration;
  /** Ids of the nodes that have a folder, ascending. */
  readonly nodes: readonly number[];
  /** The highest id ever assigned. Ids are never reused. */
  readonly lastNodeId: number;
  /** The newest version of the metadata's rules that the log may hold. */
  readonly rules: number;
}

/** The file of a new cluster, with new ids and incarnations. */
export function newClusterFile(nodes: number, stateMachine: string | null): ClusterFile {
  const ids = Array.from({ length: nodes }, (_, position) => position + 1);
  const voters = ids.map((id) => ({ id, incarnation: randomUUID() }));
  const clusterId = newClusterId();
  const bootstrap = { voters, learners: [] };
  return { clusterId, stateMachine, bootstrap, nodes: ids, lastNodeId: nodes, rules: newestRulesOf(stateMachine) };
}

export function nodeFolder(dataDir: string, id: number): string {
  return `${dataDir}/node-${id}`;
}

/**
 * The folder from which a node starts. If a crash stopped a complete new folder from replacing the old one, that is the
 * new folder.
 */
export function presentFolder(disk: Disk, dataDir: string, clusterId: string, id: number): string {
  const folder = nodeFolder(dataDir, id);
  return isMadeFor(disk, folder + NEW, clusterId) ? folder + NEW : folder;
}

function isMadeFor(disk: Disk, made: string, clusterId: string): boolean {
  return readJsonFile(disk, made, IDENTITY_FILE)?.['clusterId'] === clusterId;
}

/** Marks the folder as using the newest rules. Must run before this program writes entries that follow them. */
export function allowNewestRules(disk: Disk, dataDir: string, file: ClusterFile): ClusterFile {
  const rules = newestRulesOf(file.stateMachine);
  if (file.rules === rules) return file;
  const allowed = { ...file, rules };
  writeClusterFile(disk, dataDir, allowed);
  return allowed;
}

/** A user's own state machine has no rules of its own, but its envelopes have changed with one version. */
function newestRulesOf(stateMachine: string | null): number {
  return stateMachine === null ? NEWEST_RULES : RULES_WITH_TIMES;
}

/**
 * Null if the file does not exist, so no cluster was ever started here. Throws `CorruptLog`, and `UnsupportedVersion`
 * if a newer program has used the folder.
 */
export function readClusterFile(disk: Disk, dataDir: string): ClusterFile | null {
  const content = readJsonFile(disk, dataDir, CLUSTER_FILE, CLUSTER_FORMATS);
  if (content === null) return null;
  const file = { rules: 0, ...content };
  if (!isClusterFile(file)) throw corruptLog(`${dataDir}/${CLUSTER_FILE}`, 0, 'it does not describe a cluster');
  demandKnownRules(file.rules, dataDir);
  return file;
}

export function writeClusterFile(disk: Disk, dataDir: string, file: ClusterFile, name = CLUSTER_FILE): void {
  const { clusterId, stateMachine, bootstrap, nodes, lastNodeId, rules } = file;
  const versions = rules === 0 ? {} : { format: FORMAT_WITH_RULES, rules };
  writeJsonFile(disk, dataDir, name, { clusterId, stateMachine, bootstrap, nodes, lastNodeId, ...versions });
}

/** Keeps the file beside the folders that a new cluster is about to replace, since they cannot start without it. */
export function keepClusterFile(disk: Disk, dataDir: string, file: ClusterFile): void {
  writeClusterFile(disk, dataDir, file, CLUSTER_FILE + OLD);
}

/** Null if the node was wiped. Throws `CorruptLog` when the folder belongs to another cluster or node. */
export function readIdentity(disk: Disk, dataDir: string, clusterId: string, id: number): StorageIdentity | null {
  const folder = presentFolder(disk, dataDir, clusterId, id);
  const path = `${folder}/${IDENTITY_FILE}`;
  const content = readJsonFile(disk, folder, IDENTITY_FILE);
  if (content === null) return null;
  const { incarnation } = content;
  if (typeof incarnation !== 'string') throw corruptLog(path, 0, 'it names no incarnation');
  if (content['clusterId'] !== clusterId) throw corruptLog(path, 0, 'it belongs to another cluster');
  if (content['nodeId'] !== id) throw corruptLog(path, 0, `it belongs to node ${JSON.stringify(content['nodeId'])}`);
  return { clusterId, member: { id, incarnation } };
}

/**
 * Creates a node's folder in place of an earlier one. `fill` creates its log and any other initial files. The identity
 * is written last, since it marks the folder as complete.
 */
export function makeNodeFolder(
  disk: Disk,
  dataDir: string,
  identity: StorageIdentity,
  fill: (folder: string) => void,
): void {
  const folder = nodeFolder(dataDir, identity.member.id);
  removeFolder(disk, folder);
  fillFolder(disk, folder, identity, fill);
  disk.syncFolder(dataDir);
}

/**
 * Creates a folder beside the node's. `takeNewFolders` moves it into place, but only once `cluster.json` names the
 * cluster that the folder was made for.
 */
export function makeNewFolder(
  disk: Disk,
  dataDir: string,
  identity: StorageIdentity,
  fill: (folder: string) => void,
): void {
  const folder = nodeFolder(dataDir, identity.member.id) + NEW;
  disk.remove(folder);
  fillFolder(disk, folder, identity, fill);
  disk.syncFolder(dataDir);
}

/**
 * Finishes what `makeNewFolder` began, before anything else uses the data folder. Complete folders made for this
 * cluster move into place, and all others are removed. The replaced folders are kept beside the new ones.
 */
export function takeNewFolders(disk: Disk, dataDir: string, { clusterId, nodes }: ClusterFile): void {
  for (const id of nodes) {
    const folder = nodeFolder(dataDir, id);
    const made = folder + NEW;
    if (disk.list(made).length === 0) continue;
    if (!isMadeFor(disk, made, clusterId)) {
      disk.remove(made);
      continue;
    }
    if (disk.list(folder).length > 0) {
      // The name is still taken if the tool of an earlier release was interrupted.
      if (disk.list(dataDir).includes(`node-${id}${OLD}`)) numberOldFolders(disk, dataDir);
      disk.rename(folder, folder + OLD);
    }
    disk.remove(folder);
    removeMarkBeside(disk, folder);
    disk.rename(made, folder);
    disk.syncFolder(dataDir);
  }
}

function fillFolder(
  disk: Disk,
  folder: string,
  { clusterId, member }: StorageIdentity,
  fill: (folder: string) => void,
): void {
  disk.makeFolder(folder);
  fill(folder);
  disk.syncFolder(folder);
  writeJsonFile(disk, folder, IDENTITY_FILE, {
    clusterId,
    nodeId: member.id,
    incarnation: member.incarnation,
  });
}

export function removeNodeFolder(disk: Disk, dataDir: string, id: number): void {
  removeFolder(disk, nodeFolder(dataDir, id));
  disk.syncFolder(dataDir);
}

/** Removes the identity first, so that a half-removed folder looks like a wiped node, never like a damaged one. */
function removeFolder(disk: Disk, folder: string): void {
  if (disk.list(folder).includes(IDENTITY_FILE)) {
    disk.remove(`${folder}/${IDENTITY_FILE}`);
    disk.syncFolder(folder);
  }
  disk.remove(folder);
  removeMarkBeside(disk, folder);
}

/** Called if there is no `cluster.json`. Throws `CorruptLog` if a node has voted or stored anything all the same. */
export function refuseOrphans(disk: Disk, dataDir: string): void {
  for (const name of disk.list(dataDir)) {
    const folder = `${dataDir}/${name}`;
    if (!/^node-\d+$/.test(name) || !holdsSomething(disk, folder)) continue;
    throw corruptLog(`${dataDir}/${CLUSTER_FILE}`, 0, `it is missing, but ${folder} contains data of a cluster`);
  }
}

/** Called if there is no `cluster.json`, which a restore writes only after the new folders of all nodes. */
export function hasUnfinishedRestore(disk: Disk, dataDir: string): boolean {
  return disk.list(dataDir).some((name) => /^node-\d+\.new$/.test(name));
}

function holdsSomething(disk: Disk, folder: string): boolean {
  if (disk.list(folder).some((name) => /^snapshot-[\d-]+$/.test(name))) return true;
  if (segmentNumbers(disk, folder).length === 0) return false;
  for (const item of scanLogFiles(disk, folder)) {
    if (item.kind !== 'segment' || item.header.base.index > 0) return true;
  }
  return false;
}

function isClusterFile(content: object): content is ClusterFile {
  const { clusterId, stateMachine, bootstrap, nodes, lastNodeId, rules } = content as Record<
    keyof ClusterFile,
    unknown
  >;
  return (
    typeof clusterId === 'string' &&
    (stateMachine === null || typeof stateMachine === 'string') &&
    isConfiguration(bootstrap) &&
    Array.isArray(nodes) &&
    nodes.every((id) => Number.isSafeInteger(id) && id > 0) &&
    Number.isSafeInteger(lastNodeId) &&
    isIndexOrTerm(rules)
  );
}

/** Whether the stored name of a state machine is that of a `defineStateMachine()`. Null: the metadata. */
export function isDefinitionName(stateMachine: string | null): boolean {
  return stateMachine?.endsWith(' (typed)') === true;
}
