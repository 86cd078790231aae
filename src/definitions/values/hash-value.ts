/** A 32-bit hash of a stored value. Data folders and etcd store these hashes, so the function must never change. */
import { hashResult } from '../../consensus/state-machine/result-hash.js';
import { compositeOf, hasItems, itemsOf } from './items.js';

/** `hashItem`: for the keys and values that it contains. */
export function hashValue(stored: unknown, hashItem: (item: unknown) => number = hashValue): number {
  if (stored instanceof Date) return hashResult(['Date', stored.getTime()]);
  if (!hasItems(stored)) return hashResult(stored);
  return hashResult([compositeOf(stored), itemsOf(stored).map((item) => hashItem(item))]);
}
