/** Keeps a backup from filling its disk, which the logs of a cluster may share. */
import { dirname } from 'node:path';
import type { Disk } from '../consensus/storage/disk.ts';
import { leavesReserve, RESERVED_BYTES } from '../consensus/storage/log-reserve.ts';
import { ClusterError } from '../base/errors/errors.ts';

/** Far below the reserve, since backups that run side by side each see the same free space. */
const PART_BYTES = 256 * 1024;

/** `folder`: the temporary one beside the backup. Throws `StorageFailed`. */
function demandRoom(disk: Disk, folder: string, bytes: number): void {
  if (leavesReserve(disk, folder, bytes)) return;
  const file = dirname(folder);
  throw new ClusterError(
    'StorageFailed',
    `There is no space for the backup in ${file}, since ${RESERVED_BYTES / 1024 ** 2} MiB must stay free for logs. Free some space, or use another disk.`,
    { file, cause: 'ENOSPC' },
  );
}

/** Passes the bytes on for as long as there is room. The caller must write each part before it asks for the next. */
export function* whileRoomLasts(disk: Disk, folder: string, pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
  for (const piece of pieces) {
    for (let offset = 0; offset < piece.length; offset += PART_BYTES) {
      const part = piece.subarray(offset, offset + PART_BYTES);
      demandRoom(disk, folder, part.length);
      yield part;
    }
  }
}
