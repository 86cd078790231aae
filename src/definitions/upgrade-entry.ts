/** Recognizes the entry of an upgrade by its first bytes, so that no command has to be decoded for that. */

/** The header of format 2 without a time, and devalue's encoding of a list whose first item is the number 0. */
const PREFIX = Buffer.from('conclave/2 0\n[[1,2],0,');

export function isUpgradeEntry(entry: Uint8Array): boolean {
  for (let position = 0; position < PREFIX.length; position += 1) {
    if (entry[position] !== PREFIX[position]) return false;
  }
  return true;
}
