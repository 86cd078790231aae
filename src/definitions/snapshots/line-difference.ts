/**
 * Finds where the states in two snapshots of format 2 differ. It decodes one line of each at a time, so it never holds
 * a state, and its caller can do other work between two lines.
 */
import { must } from '../../base/errors/assert.ts';
import { CLOSE, linesIn, OPEN } from './chunks.ts';
import { findDifference } from '../values/difference.ts';
import { decodeValue } from '../format.ts';
import { fromItems, type Composite } from '../values/items.ts';
import { childPath, formatPath, rootPath, type Path } from '../values/values.ts';

const STATE = rootPath('state');
/** The state follows what is in force and the declared fields. */
const STATE_POSITION = 2;

/** A value that spans several lines, and how far it has been read. */
interface OpenValue {
  /** Null for the snapshot itself. */
  readonly composite: Composite | null;
  readonly path: Path;
  /** The number of items so far, and the last of them. */
  count: number;
  lastItem: unknown;
}

/** Yields after each line. Returns the path of the first difference, or null if the states are equal. */
export function* findLineDifference(one: Uint8Array, other: Uint8Array): Generator<void, string | null, void> {
  const open: OpenValue[] = [{ composite: null, path: STATE, count: 0, lastItem: null }];
  const otherLines = linesIn(other);
  for (const line of linesIn(one)) {
    const otherLine = otherLines.next().value ?? CLOSE;
    const value = must(open.at(-1), 'an open value');
    if (line !== otherLine) {
      const path = compareLines(value, line, otherLine);
      if (path !== null) return path;
    } else if (line === CLOSE) open.pop();
    else if (line.startsWith(OPEN)) {
      const composite = line.slice(OPEN.length) as Composite;
      open.push({ composite, path: pathOfNext(value) ?? value.path, count: 0, lastItem: null });
      advance(value, {});
    } else for (const item of itemsIn(line)) advance(value, item);
    yield;
  }
  return null;
}

/** Equal values give equal lines. So if one line has fewer items, the values differ at the next item or in length. */
function compareLines(value: OpenValue, line: string, otherLine: string): string | null {
  const items = itemsIn(line);
  const others = itemsIn(otherLine);
  for (const [position, item] of items.slice(0, others.length).entries()) {
    const path = pathOfNext(value);
    const isState = value.composite !== null || value.count === STATE_POSITION;
    const found = isState ? findDifference(item, others[position], path ?? value.path) : null;
    if (found !== null) return path === null ? formatPath(value.path) : found;
    advance(value, item);
  }
  if (items.length > 0 && items.length === others.length) return null;
  return formatPath((value.composite === 'Array' ? null : pathOfNext(value)) ?? value.path);
}

function itemsIn(line: string): unknown[] {
  return line === CLOSE || line.startsWith(OPEN) ? [] : (decodeValue(line) as unknown[]);
}

function advance(value: OpenValue, item: unknown): void {
  value.count += 1;
  value.lastItem = item;
}

/** Null if the next item has no path: a key, an element of a `Set`, or a piece of a string or of bytes. */
function pathOfNext({ composite, path, count, lastItem }: OpenValue): Path | null {
  if (composite === null) return path;
  if (composite === 'Array') return childPath(path, [], count);
  const hasKeys = composite === 'Map' || composite === 'Object' || composite === 'NullObject';
  return hasKeys && count % 2 === 1 ? childPath(path, fromItems(composite, []) as object, lastItem) : null;
}
