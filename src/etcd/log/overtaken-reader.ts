/** A start or a backup begins again when a compaction of etcd has deleted what it was reading, but not for ever. */
import { ClusterError } from '../../base/errors/errors.ts';
import { UnreadableLog } from './layout.ts';

export const MAX_DOWNLOADS = 5;

export class OvertakenReader extends UnreadableLog {
  override toClusterError(): ClusterError {
    return new ClusterError(
      'Compacted',
      `The state could not be read from etcd in ${MAX_DOWNLOADS} attempts: each time, etcd compacted its history ` +
        'before the download had finished. The log is intact. ' +
        "Try again under fewer writes, or raise etcd's --auto-compaction-retention.",
    );
  }
}
