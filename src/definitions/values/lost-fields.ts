/** Warns of what a stored value loses: its getters and symbols, and the fields of anything but a plain object. */
import { isDate, isMap, isSet, isUint8Array } from 'node:util/types';
import type { Warn } from '../../consensus/state-machine/state-machine.js';
import { containerOf } from '../drafts/draft-containers.js';
import { childPath, copyValue, formatPath, isPrimitive, type Copy, type Path } from './values.js';

/** Like `copyValue`, with warnings. */
export function copyToStore(value: unknown, path: Path, warn: Warn): unknown {
  const copy: Copy = (part, place) => {
    if (containerOf(part) === undefined) warnOfLostFields(part, place, warn);
    return copyValue(part, place, copy);
  };
  return copy(value, path);
}

/** Looks at one level of a value, which must not be a draft. */
export function warnOfLostFields(value: unknown, path: Path, warn: Warn): void {
  // Listing the keys of bytes or of an array would make a string for each element.
  if (isPrimitive(value) || hasOnlyElements(value)) return;
  const names = Object.keys(value);
  if (Array.isArray(value)) {
    // An array lists its indexes first.
    const last = names.at(-1);
    if (last !== undefined && String(Number(last) >>> 0) !== last) warnOfField(path, last, warn);
  } else if (isMap(value) || isSet(value) || isDate(value)) {
    if (names[0] !== undefined) warnOfField(path, names[0], warn);
  } else {
    const symbol = Object.getOwnPropertySymbols(value).find(
      (name) => Object.getOwnPropertyDescriptor(value, name)?.enumerable,
    );
    if (symbol !== undefined)
      warn(
        'a symbol',
        `${formatPath(path)} has a field that is not stored, since its name is ${String(symbol)}. Use a string.`,
      );
    const getter = names.find((name) => Object.getOwnPropertyDescriptor(value, name)?.get !== undefined);
    if (getter !== undefined)
      warn(
        'a getter',
        `${formatPath(childPath(path, {}, getter))} is a getter, but only its present value is stored. ` +
          'Compute that value in a function instead.',
      );
  }
}

/** Whether it is bytes, or an array that certainly has no fields. A hole could make up for a field in the count. */
function hasOnlyElements(value: unknown): boolean {
  if (isUint8Array(value)) return true;
  try {
    return Array.isArray(value) && Object.values(value).length === value.length && !value.includes(undefined);
  } catch {
    // The getter of a field has thrown, which must not change the result of a command.
    return false;
  }
}

export function warnOfField(path: Path, name: string | symbol, warn: Warn): void {
  warn(
    'a field that is not stored',
    `${formatPath(childPath(path, {}, name))} is not stored, since only a plain object keeps its fields. ` +
      'Use set() for a Map, add() for a Set, or a plain object.',
  );
}
