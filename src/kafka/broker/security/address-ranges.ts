/** The hosts of ACLs and quotas: single IP addresses, and ranges such as `192.0.2.0/24` or `2001:db8::/32`. */

const IPV4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;
const IPV6_GROUP = /^[0-9a-f]{1,4}$/i;
const HOST_NAME = /^[\w-]{1,63}(\.[\w-]{1,63})*\.?$/;
const MAX_NAME_LENGTH = 254;

/**
 * Checks the host name without resolving it. Names under `.invalid` never resolve (RFC 6761), and no top-level domain
 * is numeric.
 */
export function mayNameHost(text: string): boolean {
  if (text.length > MAX_NAME_LENGTH) return false;
  const address = text.replace(/^\[(.*:.*)\]$/, '$1').replace(/(?<=:[^%]*)%\w+$/, '');
  if (bitsOf(address.replace(/^::ffff:(?=.*\.)/i, '')) !== null) return true;
  return HOST_NAME.test(text) && !/(^|\.)(invalid|\d+)\.?$/i.test(text);
}

export function isRange(host: string): boolean {
  return prefixOf(host) !== null;
}

/** Java and Node write IPv6 addresses differently, so their bits are compared. */
export function includesAddress(host: string, address: string): boolean {
  const prefix = prefixOf(host);
  const bits = bitsOf(address);
  return prefix !== null && prefix.of === bits?.length && bits.startsWith(prefix.bits);
}

/** `of`: the number of bits in a complete address. */
function prefixOf(host: string): { readonly bits: string; readonly of: number } | null {
  const [, address = '', length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(host) ?? [];
  const bits = bitsOf(address);
  if (bits === null || Number(length ?? 0) > bits.length) return null;
  return { bits: bits.slice(0, Number(length ?? bits.length)), of: bits.length };
}

function bitsOf(address: string): string | null {
  const bytes = IPV4.exec(address)?.slice(1).map(Number);
  if (bytes?.every((byte) => byte < 256) === true)
    return bytes.map((byte) => byte.toString(2).padStart(8, '0')).join('');
  const [start = [], end, ...more] = address.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const zeros = end === undefined ? [] : Array.from({ length: 8 - start.length - end.length }, () => '0');
  const groups = [...start, ...zeros, ...(end ?? [])];
  if (more.length > 0 || groups.length !== 8 || !groups.every((group) => IPV6_GROUP.test(group))) return null;
  return groups.map((group) => parseInt(group, 16).toString(2).padStart(16, '0')).join('');
}
