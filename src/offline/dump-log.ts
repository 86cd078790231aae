/**
 * Reads the entries of a stored log as plain data, even if parts are damaged. It takes no lock: in a folder that is in
 * use, it sees what has been written so far.
 */
import { payloadAt } from '../consensus/raft/entries.ts';
import { segmentNumbers } from '../consensus/storage/log-segment.ts';
import { createNodeDisk } from '../consensus/storage/node-disk.ts';
import { invalid } from '../base/errors/errors.ts';
import { refuseUnknown } from '../base/input/known-names.ts';
import { absolutePath } from './absolute-path.ts';
import { contentOf, type EntryContent } from './entry-content.ts';
import { entriesOf, readSurvivingLog, type SurvivingLog } from './surviving-log.ts';

export interface DumpOptions {
  /** Reads only this node's log. */
  node?: number;
}

export type LogLine = DumpedEntry | DumpedDamage;

export interface DumpedEntry extends EntryContent {
  node: number;
  index: number;
  term: number;
}

/** A damaged part of a log, where entries that were once safely stored are missing. */
export interface DumpedDamage {
  node: number;
  kind: 'damage';
  file: string;
  offset: number;
  reason: string;
}

/**
 * `folder`: a `dataDir`, or the folder of one node in it. Yields the entries of each node in log order, followed by the
 * damage in its log. Throws `InvalidArgument` if there is no log, and `StorageFailed`.
 */
export function* dumpLog(folder: string, options: DumpOptions = {}): Generator<LogLine, void, void> {
  refuseUnknown(options, ['node'], 'option');
  const { node } = options;
  const path = absolutePath(folder, 'folder');
  const folders = logFolders(path).filter(({ id }) => node === undefined || id === node);
  if (folders.length === 0) {
    throw invalid(`${path} contains no log${node === undefined ? '' : ` of node ${node}`}.`);
  }
  for (const { id, folder: nodeFolder } of folders) yield* linesOf(id, readSurvivingLog(createNodeDisk(), nodeFolder));
}

function logFolders(path: string): { id: number; folder: string }[] {
  const own = /(?:^|[/\\])node-(\d+)$/.exec(path);
  if (own !== null && isLogFolder(path)) return [{ id: Number(own[1]), folder: path }];
  return createNodeDisk()
    .list(path)
    .flatMap((name) => {
      const [, id] = /^node-(\d+)$/.exec(name) ?? [];
      return id !== undefined && isLogFolder(`${path}/${name}`) ? [{ id: Number(id), folder: `${path}/${name}` }] : [];
    })
    .sort((one, other) => one.id - other.id);
}

function isLogFolder(path: string): boolean {
  return segmentNumbers(createNodeDisk(), path).length > 0;
}

function* linesOf(node: number, log: SurvivingLog): Generator<LogLine, void, void> {
  for (const stretch of log.stretches) {
    for (const { position, run } of entriesOf(stretch)) {
      const payload = payloadAt(run, position.index - run.firstIndex);
      yield { node, ...position, ...contentOf(payload) };
    }
  }
  for (const { file, offset, reason } of log.damages) yield { node, kind: 'damage', file, offset, reason };
}
