/**
 * Writes and reads counts of up to 2^53 as eight bytes, little-endian. The format is that of `setBigUint64`, but no
 * BigInt is created.
 */

const HIGH = 2 ** 32;

export function setUint64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value % HIGH, true);
  view.setUint32(offset + 4, value / HIGH, true);
}

/** Returns the nearest number. Bytes that are not a count give a larger number than any count that was written. */
export function getUint64(view: DataView, offset: number): number {
  return view.getUint32(offset + 4, true) * HIGH + view.getUint32(offset, true);
}
