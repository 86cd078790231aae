/** Shows a log entry of a definition as the call that it holds, such as `deposit('ann', 5)`. */
import { inspect } from 'node:util';
import { BuiltInCommand, decodeRecord } from '../format.ts';
import type { Upgrade } from '../versions/versions.ts';

const MAX_LENGTH = 2_000;
const ONE_LINE = { breakLength: Infinity, compact: true, depth: 6, maxStringLength: MAX_LENGTH };

/** Null for other bytes. A long call is cut, and then ends in `…`. */
export function callText(entry: Uint8Array): string | null {
  try {
    const [name, ...args] = decodeRecord(entry).values;
    if (name === BuiltInCommand.upgrade) return upgradeText(args[0] as Upgrade);
    const shown = args.slice(0, MAX_LENGTH).map((each) => inspect(each, ONE_LINE));
    const text = `${String(name)}(${shown.join(', ')})`;
    return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text;
  } catch {
    return null;
  }
}

function upgradeText({ from, to }: Upgrade): string {
  return from === null ? `start at version ${to}` : `upgrade to version ${to}`;
}
