/** Names failed and stalled disks in the errors of calls. It names no path, since HTTP callers see them. */
import { causeOf } from '../../base/errors/system-errors.ts';
import type { NodeHost } from './node-host.ts';

/** Null if all disks work, as far as the host knows. */
export function describeDiskFaults(nodes: Iterable<NodeHost>): string | null {
  const sentences = [...nodes].flatMap(({ id, instance, refusal }) => {
    if (instance?.disk.isWaiting === true) return `A disk call has not returned on node ${id}.`;
    if (refusal?.code !== 'StorageFailed') return [];
    return `Node ${id} stopped because its disk failed: ${causeOf(refusal.details['cause'] ?? 'EIO')}.`;
  });
  return sentences.length === 0 ? null : sentences.join(' ');
}
