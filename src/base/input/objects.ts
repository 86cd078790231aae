/** Distinguishes plain objects from other values in untrusted input. */

/** For parsed JSON. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** For a caller's values: a Date, a Map or bytes are objects too, but their content is not in their fields. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
