/** Damages the files of a broker that is down, but only those of partitions that another replica in sync has too. */
import { must } from '../../assert.js';
import { topicIdOf } from '../../metadata/topic-id.js';
import { drawInteger, type Random } from '../../random.js';
import { countFault } from '../faults.js';
import { log } from '../world.js';
import type { BrokerWorld, Seat } from './broker-world.js';
import { LOG_FOLDER } from './lives.js';
import { topicOf } from './watch.js';

const DAMAGES = ['flip', 'cut', 'deleteFile', 'deleteFolder', 'olderCopy', 'olderCopy'] as const;

export function backUpFiles({ disk, backups }: Seat): void {
  for (const name of disk.list(LOG_FOLDER)) {
    if (!name.startsWith('logs.')) backups.set(`${LOG_FOLDER}/${name}`, disk.copyFolder(`${LOG_FOLDER}/${name}`));
  }
}

export function damageFiles(world: BrokerWorld, seat: Seat, random: Random): void {
  if ((world.victim ?? seat) !== seat) return;
  for (const { topic, partition, isr } of world.metadata.partitions()) {
    const folder = `${LOG_FOLDER}/${topic}-${partition}.${topicIdOf(topicOf(world.metadata.image, topic))}`;
    const files = seat.disk.list(folder).filter((name) => name.endsWith('.log'));
    if (files.length === 0 || isr.every((id) => id === seat.id)) continue;
    world.victim = seat;
    const damage = must(DAMAGES[drawInteger(random, 0, DAMAGES.length)], 'a damage');
    const path = `${folder}/${must(files[drawInteger(random, 0, files.length)], 'a file')}`;
    const backup = seat.backups.get(folder);
    if (damage !== 'olderCopy') damageFile(seat, damage === 'deleteFolder' ? folder : path, damage, random);
    else if (backup === undefined) continue;
    else seat.disk.putBack(folder, backup);
    countFault(world.faults, damage === 'olderCopy' ? 'brokerFilesOutdated' : 'brokerFilesDamaged');
    log(world, () => `broker ${seat.id}: ${damage} ${path}`);
  }
}

function damageFile({ disk }: Seat, path: string, damage: (typeof DAMAGES)[number], random: Random): void {
  if (damage === 'deleteFile' || damage === 'deleteFolder') {
    disk.remove(path);
    return;
  }
  const file = disk.open(path, 'write');
  const size = file.size();
  const [last = 0] = file.read(Math.max(0, size - 1), 1);
  if (size > 0 && damage === 'flip') file.write([Uint8Array.of(last ^ 1)], size - 1);
  else if (size > 0) file.truncate(drawInteger(random, 0, size));
  file.close();
}
