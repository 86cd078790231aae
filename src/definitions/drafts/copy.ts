/** The deep copy that users call. */
import { containerOf } from './draft-containers.ts';
import { copyDrafts } from './transaction.ts';
import { rootPath } from '../values/values.ts';

/**
 * Returns a plain, deep copy of a draft, or of a value that contains drafts. It can be changed, kept after the call,
 * and passed to any library. Throws a `TypeError` with the path of a value that a state cannot contain.
 */
export function copy<Value>(draft: Value): Value {
  return copyDrafts(draft, containerOf(draft) ?? rootPath('value')) as Value;
}
