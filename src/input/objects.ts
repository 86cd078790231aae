/** Tells objects with members from the other values of untrusted input. */

/** For parsed JSON. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** For a caller's values: a Date, a Map or bytes are objects too, but do not consist of their members. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]';
}
