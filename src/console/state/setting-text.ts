/** Explains the settings of topics. */
import { plural } from './numbers.ts';

/** The settings that developers change most often, with what they mean. */
export const DEFAULT_SETTINGS: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', '"delete" removes old messages, and "compact" keeps the last one of each key. Both may be given.'],
  ['compression.type', 'How batches are stored: producer (as they came), uncompressed, gzip, snappy, lz4 or zstd.'],
  ['max.message.bytes', 'The size of the largest batch that a producer may write.'],
  ['min.insync.replicas', 'A write with acks=all is refused while fewer replicas are in sync.'],
  ['retention.bytes', 'The size beyond which a partition deletes its oldest messages. -1 sets no limit.'],
  ['retention.ms', 'The age at which messages are deleted. -1 keeps them forever.'],
]);

type Units = readonly (readonly [size: number, one: string, more?: string])[];

const TIMES: Units = [
  [86_400_000, 'day'],
  [3_600_000, 'hour'],
  [60_000, 'minute'],
  [1_000, 'second'],
];
const SIZES: Units = [
  [2 ** 30, 'GiB', 'GiB'],
  [2 ** 20, 'MiB', 'MiB'],
  [2 ** 10, 'KiB', 'KiB'],
];

/** A time or a size in its largest unit, such as `7 days`. Empty for other values. */
export function inWords(key: string, value: string): string {
  const units: Units = key.endsWith('.ms') ? TIMES : key.endsWith('.bytes') ? SIZES : [];
  if (!/^-?\d+$/.test(value)) return '';
  const amount = Number(value);
  if (amount >= Number.MAX_SAFE_INTEGER || (amount === -1 && key.startsWith('retention.'))) return 'no limit';
  const unit = units.find(([size]) => amount >= size);
  if (unit === undefined) return '';
  const [size, one, more] = unit;
  const count = Math.round((amount / size) * 10) / 10;
  return `${count * size === amount ? '' : 'about '}${plural(count, one, more)}`;
}
